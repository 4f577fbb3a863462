package io.ashlar.controller.kubernetes.declared;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.state.backup.ScheduleSpec;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ScheduleLimitsTest {
  private static final List<SchedulePolicySpec> POLICIES =
      List.of(
          new SchedulePolicySpec(List.of("team-*"), null, "1m", 500, null, null, null),
          new SchedulePolicySpec(
              List.of("team-db"), List.of("offsite"), "1d", 30, null, null, null),
          new SchedulePolicySpec(List.of("guest"), null, null, null, 0, null, null));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          other   | */15 * * * * |         | 93  |
          other   | 0,50 * * * * |         | 1   | at least 15m apart
          other   | @hourly      |         | 94  | keeps up to 101 runs
          other   | @daily       | offsite | 1   | may not use target
          guest   | @daily       |         | 1   | may have 0 schedules
          team-a  | @every 1m    |         | 400 |
          team-a  | @daily       | offsite | 1   | may not use target
          team-db | @every 1m    |         | 400 |
          team-db | 30 2 * * *   | offsite | 23  |
          team-db | 0 1,23 * * 0 | offsite | 1   | at least 1d apart
          team-db | @daily       | offsite | 24  | may keep 30
          """)
  void onePolicyMustAllowAllOfASchedule(
      String namespace, String cron, String target, int keep, String refusal) {
    ScheduleSpec spec =
        new ClaimScheduleSpec(
                cron, null, target, null, null, keep, null, 7, null, null, null, null, null)
            .in(namespace);
    var verdict = ScheduleLimits.refusal(POLICIES, spec, ScheduleLimits.shortestInterval(cron), 0);
    if (refusal == null) {
      assertThat(verdict).isEmpty();
    } else {
      assertThat(verdict).get().asString().contains(refusal);
    }
  }
}
