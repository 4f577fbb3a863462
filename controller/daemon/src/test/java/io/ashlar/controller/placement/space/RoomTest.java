package io.ashlar.controller.placement.space;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RoomTest {
  @ParameterizedTest
  @CsvSource({
    "90 90 90,      0, 3, 90",
    "900 90 90,     0, 3, 90",
    "900 90 90,     0, 2, 90",
    "90 90 90,      0, 2, 90",
    "90 90 90,     60, 2, 60",
    "90 90 90 90,  30, 3, 80",
    "10 10 10 10, 100, 3, 0",
    "90,           10, 1, 90"
  })
  void copiesAndARebuildComeFirst(String free, long used, int copies, long room) {
    List<Room.Pool> pools =
        Stream.of(free.split(" ")).map(it -> new Room.Pool(Long.parseLong(it), used)).toList();
    assertThat(Room.bytes(pools, copies)).isEqualTo(room);
  }
}
