package io.ashlar.controller.state.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class RetentionStateTest {
  private static ScheduleSpec keeping(int keep) {
    return TestScheduleSpecs.of("@daily", "", "", "", "", List.of("*"), false, keep, false);
  }

  /** A schedule that ran with the first count, after an edit to each of the others. */
  private static ScheduleRecord edited(int... keeps) {
    ScheduleRecord schedule = ScheduleRecord.of(keeping(keeps[0])).ran(1);
    for (int keep : keeps) {
      schedule = RetentionState.observed(schedule.with(keeping(keep)), 0, 5);
    }
    return schedule;
  }

  private static boolean inGrace(ScheduleRecord schedule) {
    return schedule.retention().orElseThrow().inGrace();
  }

  @Test
  void anUpgradeOrAWiderRuleStartsNoGracePeriod() {
    assertThat(inGrace(edited(7, 7, 9))).isFalse();
  }

  @Test
  void onlyACompleteUndoEndsIt() {
    assertThat(inGrace(edited(30, 7, 2, 7))).isTrue();
    assertThat(edited(30, 7, 2).retention().orElseThrow().remedy()).contains("--keep 30");
    assertThat(inGrace(edited(30, 7, 2, 30))).isFalse();
  }

  @Test
  void aNewScheduleOrARestoredStoreStartsOne() {
    assertThat(inGrace(RetentionState.observed(ScheduleRecord.of(keeping(1)), 0, 5))).isTrue();
    assertThat(inGrace(RetentionState.observed(edited(7), 1, 5))).isTrue();
  }
}
