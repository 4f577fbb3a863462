package io.ashlar.node.attach;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RequestAgesTest {
  private final RequestAges ages = new RequestAges();

  private int secondsUntilStalled(boolean busy, boolean held) {
    int seconds = 0;
    while (seconds < 100 && !ages.sample(seconds * 1_000_000_000L, held)) {
      if (busy) {
        ages.finished(ages.started());
      }
      seconds++;
    }
    return seconds;
  }

  @ParameterizedTest
  @CsvSource({
    "false,false,false,100",
    "false,true,false,100",
    "true,false,false,15",
    "true,true,false,45",
    "false,false,true,15"
  })
  void onlyAWaitingRequestIsAStall(boolean stuck, boolean busy, boolean held, int seconds) {
    if (stuck) {
      var _ = ages.started();
    }
    assertThat(secondsUntilStalled(busy, held)).isEqualTo(seconds);
  }
}
