package io.ashlar.quarantine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.model.VolumeId;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class CrashHistoryTest {
  private static final Culprit REPLICA = Culprit.replica(new VolumeId("vol-1"));
  private static final Culprit DISK = Culprit.disk("fast", 7);
  private final Exception bug = new IllegalStateException("broken");
  private static final long WINDOW = CrashHistory.REPEAT_WINDOW.toMillis();

  @Test
  void onlyARepeatOfTheSamePartWithinTheWindowQuarantinesIt() {
    CrashHistory once = CrashHistory.EMPTY.after(REPLICA, bug, 0);
    assertThat(once.after(DISK, bug, 1).quarantined()).isEmpty();
    assertThat(once.after(REPLICA, bug, WINDOW + 1).quarantined()).isEmpty();
    CrashHistory twice = once.after(REPLICA, bug, WINDOW);
    assertThat(twice.after(DISK, bug, 100 * WINDOW).isQuarantined(REPLICA)).isTrue();
    assertThat(twice.retried(WINDOW).quarantined()).isEmpty();
    assertThat(twice.retried(WINDOW).after(REPLICA, bug, WINDOW).isQuarantined(REPLICA)).isTrue();
  }

  @Test
  void theInnermostPartIsBlamedAndNoneForALackOfMemory() {
    Runnable bug =
        () -> {
          throw new IllegalStateException();
        };
    Throwable failure = catchThrowable(() -> DISK.run(REPLICA.task(bug)));
    assertThat(Culprit.of(new RuntimeException(failure))).contains(REPLICA);
    Throwable memory = new IllegalStateException(new OutOfMemoryError());
    DISK.blame(memory);
    assertThat(Culprit.of(memory)).isEmpty();
  }

  @Test
  void anyHistorySurvivesItsFileAndACorruptFileIsReadAsFarAsPossible() {
    Random random = new Random(1);
    CrashHistory history = CrashHistory.EMPTY;
    for (int round = 0; round < 400; round++) {
      StringBuilder message = new StringBuilder();
      random.ints(random.nextInt(400), 0, 300).forEach(message::appendCodePoint);
      Culprit disk = Culprit.disk("default", random.nextInt(2_000));
      history = history.after(disk, new RuntimeException(message.toString()), round);
      if (round % 20 == 19) {
        assertThat(CrashHistory.parse(history.text())).isEqualTo(history);
        StringBuilder corrupt = new StringBuilder(history.text());
        corrupt.setCharAt(random.nextInt(corrupt.length()), (char) random.nextInt(256));
        assertThat(CrashHistory.parse(corrupt.toString()).crashes().size())
            .isGreaterThanOrEqualTo(history.crashes().size() - 2);
      }
    }
    assertThat(history.crashes()).hasSize(CrashHistory.CRASHES_MAX);
  }
}
