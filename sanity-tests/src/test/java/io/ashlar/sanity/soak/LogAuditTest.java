package io.ashlar.sanity.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.soak.FaultTimeline.Effect;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class LogAuditTest {
  private static final String KILLED =
      "launch: NodeMain ended with 137 after 9 s: starting it again";

  private final FaultTimeline faults = FaultTimeline.enabled();
  private final LogAudit audit = new LogAudit(faults);

  LogAuditTest() {
    Instant noon =
        LocalDateTime.parse("2026-03-01T12:00").atZone(ZoneId.systemDefault()).toInstant();
    faults.begin(noon, Map.of("node1", Effect.DISK_FAILURE));
    faults.recovered(noon.plusSeconds(60));
  }

  @Test
  void aFaultExplainsErrorsOnlyOnItsMachineAndUntilRecovery() {
    String error = "ERROR Disks event=disk_failed disk=1";
    assertThat(audit("node1", "12:00:30", error)).isEmpty();
    assertThat(audit("node2", "12:00:30", error)).hasSize(1);
    assertThat(audit("node1", "11:59:59", error)).hasSize(1);
    assertThat(audit("node1", "12:01:30", error)).hasSize(1);
  }

  @Test
  void errorsAndEventsWithoutARuleAreReported() {
    assertThat(audit("controller", "12:00:30", "ERROR Api request failed")).hasSize(1);
    assertThat(audit("controller", "12:00:30", "WARN  Events event=PoolFull")).hasSize(1);
    assertThat(audit("controller", "12:00:30", "WARN  Events event=VolumeDegraded")).isEmpty();
    assertThat(audit.unexplained("node1", List.of("java.lang.NullPointerException"))).hasSize(1);
  }

  @Test
  void oneFailedDiskExplainsNeitherALossNorARestore() {
    for (String entry :
        List.of(
            "WARN  Events event=VolumeDataLost no in-sync replica is left",
            "WARN  StoreClock the store was restored from a backup")) {
      assertThat(audit("controller", "12:00:30", entry)).hasSize(1);
    }
  }

  @Test
  void anOverloadedHostExplainsOnlySlowness() {
    assertThat(audit("controller", "13:00:10", "WARN  Events event=LinkSlow")).hasSize(1);
    faults.overloaded(
        LocalDateTime.parse("2026-03-01T13:00").atZone(ZoneId.systemDefault()).toInstant());
    assertThat(audit("controller", "13:00:10", "WARN  Events event=LinkSlow")).isEmpty();
    assertThat(audit("controller", "13:00:10", "WARN  Events event=VolumeDegraded")).hasSize(1);
  }

  @Test
  void eachKillExplainsOneExit() {
    assertThat(audit.unexplained("node1", List.of(KILLED))).isEmpty();
    assertThat(audit.unexplained("node1", List.of(KILLED, KILLED))).hasSize(1);
    assertThat(audit.unexplained("node1", List.of(KILLED.replace("137", "1")))).hasSize(1);
  }

  private List<String> audit(String machine, String time, String entry) {
    return audit.unexplained(machine, List.of("2026-03-01 " + time + ".000 " + entry));
  }
}
