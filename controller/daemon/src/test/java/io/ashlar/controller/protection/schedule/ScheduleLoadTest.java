package io.ashlar.controller.protection.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.state.backup.ScheduleSpec;
import io.ashlar.controller.state.backup.TestScheduleSpecs;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ScheduleLoadTest {
  @ParameterizedTest
  @CsvSource({
    "@every 1m,1000,false",
    "@every 1m,3000,true",
    "@every 10s,500,true",
    "@daily,10000,false"
  })
  void frequentRunsOnManyVolumesGetAWarning(String cron, int volumes, boolean warned) {
    ScheduleSpec spec = TestScheduleSpecs.of(cron, "", "", "", "", List.of("*"), false, 60, false);
    assertThat(ScheduleLoad.warning(spec, volumes, 0).isPresent()).isEqualTo(warned);
  }
}
