package io.ashlar.protocol.resync;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class ExtentDeltaTest {
  private final ExtentDelta delta = new ExtentDelta();

  private List<Long> pullAll() {
    List<Long> pulled = new ArrayList<>();
    while (delta.leftToPull() > 0) {
      LongStream.of(delta.nextToPull(128)).forEach(pulled::add);
      delta.pulled();
    }
    return pulled;
  }

  @Test
  void whatAnybodyListsIsPulledOnce() {
    delta.add(LongStream.range(0, 300).toArray(), Long.MAX_VALUE);
    delta.add(new long[] {5, 299, 1_000}, Long.MAX_VALUE);
    delta.planPull();
    assertThat(delta.leftToPull()).isEqualTo(301);
    assertThat(pullAll()).hasSize(301).isSorted().doesNotHaveDuplicates().contains(1_000L);
    assertThat(delta.leftToPull()).isZero();
    assertThat(delta.pulledExtents()).isEqualTo(301);
  }

  @Test
  void whatIsBehindTheListedRangeIsLeftOut() {
    delta.add(new long[] {3, 7, 8}, 7);
    delta.planPull();
    assertThat(pullAll()).containsExactly(3L, 7L);
  }

  @Test
  void aPartStaysNextUntilItIsPulled() {
    delta.add(new long[] {1, 2}, 2);
    delta.planPull();
    assertThat(delta.nextToPull(2)).isEqualTo(delta.nextToPull(1)).containsExactly(1, 2);
  }

  @Test
  void everythingIsComparedAndWhatDiffersIsPulledAgain() {
    delta.add(LongStream.range(0, 5_000).toArray(), Long.MAX_VALUE);
    delta.planPull();
    pullAll();
    delta.startComparing();
    long compared = 0;
    for (long[] part = delta.nextToCompare(); part.length > 0; part = delta.nextToCompare()) {
      long[] mine = part.clone();
      long[] theirs = part.clone();
      for (int i = 0; i < part.length; i++) {
        theirs[i] += part[i] == 17 || part[i] == 4_999 ? 1 : 0;
      }
      delta.compared(part, mine, theirs);
      compared += part.length;
    }
    assertThat(compared).isEqualTo(5_000);
    assertThat(delta.differentExtents()).isEqualTo(2);
    delta.planPullOfDifferent();
    assertThat(pullAll()).containsExactly(17L, 4_999L);

    delta.startComparing();
    assertThat(delta.differentExtents()).isZero();
    assertThat(delta.nextToCompare()).as("the others are equal").containsExactly(17L, 4_999L);
  }

  /** An answer may be from before or after a write that is under way. */
  @Test
  void whatIsWrittenToWhileItIsComparedIsComparedAgain() {
    delta.add(LongStream.range(10, 20).toArray(), Long.MAX_VALUE);
    delta.startComparing();
    delta.written(5, 10);
    long[] part = delta.nextToCompare();
    delta.compared(part, part, part);
    delta.written(19, 1_000);
    assertThat(delta.nextToCompare()).isEmpty();
    assertThat(delta.unverifiedExtents()).isEqualTo(2);
    delta.startComparing();
    assertThat(delta.nextToCompare()).containsExactly(10L, 19L);
  }

  /** Else a copy that was equal at once would say later that nothing was written there. */
  @Test
  void whatWasEqualAtOnceIsTold() {
    delta.add(LongStream.range(0, 300).toArray(), Long.MAX_VALUE);
    delta.startComparing();
    long[] part = delta.nextToCompare();
    long[] theirs = part.clone();
    theirs[7]++;
    delta.compared(part, part, theirs);
    delta.planPullOfDifferent();
    assertThat(pullAll()).containsExactly(7L);
    List<Long> raised = new ArrayList<>();
    for (long[] next = delta.nextToRaise(); next.length > 0; next = delta.nextToRaise()) {
      LongStream.of(next).forEach(raised::add);
      delta.raised(next);
    }
    assertThat(raised).hasSize(299).doesNotContain(7L).contains(0L, 299L);
  }
}
