package io.ashlar.controller.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.v1.Disk;
import io.ashlar.model.NodeId;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class FillingFindingsTest {
  private static List<Finding> of(int... percents) {
    return FillingFindings.ofDisks(
        new NodeId("n1"),
        IntStream.of(percents)
            .mapToObj(it ->
                Disk.newBuilder()
                    .setPath("/d" + it)
                    .setState(Disk.State.IN_USE)
                    .setTotalBytes(100)
                    .setFreeBytes(100 - it)
                    .build())
            .toList());
  }

  @Test
  void aFullDiskIsNamedOnlyBesideOneWithSpace() {
    assertThat(of(96, 40))
        .singleElement()
        .extracting(Finding::message)
        .asString()
        .contains("/d96", "96% full");
    assertThat(of(94, 40)).isEmpty();
    assertThat(of(96, 85)).isEmpty();
    assertThat(of(99)).isEmpty();
    Disk.Builder disk = Disk.newBuilder().setState(Disk.State.IN_USE).setTotalBytes(100);
    assertThat(
            FillingFindings.ofDisks(
                new NodeId("n1"),
                List.of(
                    disk.setPool("fast").build(), disk.setPool("slow").setFreeBytes(100).build())))
        .isEmpty();
  }
}
