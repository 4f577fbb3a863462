package io.ashlar.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.v1.SmartHealth;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The reports are written for this test, with the field names of smartctl 7. */
final class SmartctlTest {
  private static Optional<SmartHealth> parse(boolean passed, String fields) throws IOException {
    return Smartctl.parse(
        "{'smart_status':{'passed':%s},%s}".formatted(passed, fields).replace('\'', '"'));
  }

  @Test
  void anNvmeDiskWarnsOfAnyCriticalBitAndOfWear() throws IOException {
    Random random = new Random(1);
    for (int round = 0; round < 100; round++) {
      int bits = random.nextBoolean() ? 0 : 1 << random.nextInt(8);
      int used = random.nextInt(256);
      SmartHealth health =
          parse(
                  bits == 0,
                  "'nvme_smart_health_information_log':{'critical_warning':%d,'percentage_used':%d}"
                      .formatted(bits, used))
              .orElseThrow();
      assertThat(health.getWearPercent()).isEqualTo(used);
      assertThat(health.getWarning().isEmpty()).isEqualTo(bits == 0 && used < 90);
    }
  }

  @Test
  void anAtaDiskWarnsBeforeItsSelfAssessmentFails() throws IOException {
    SmartHealth health =
        parse(
                true,
                "'ata_device_statistics':{'pages':[{'number':7,'table':["
                    + "{'name':'Percentage Used Endurance Indicator','value':7}]}]},"
                    + "'ata_smart_attributes':{'table':["
                    + "{'name':'Current_Pending_Sector','value':100,'raw':{'value':8}}]}")
            .orElseThrow();
    assertThat(health.getWearPercent()).isEqualTo(7);
    assertThat(health.getWarning()).isEqualTo("unreadable sectors: 8");
  }

  @Test
  void withoutDataADiskIsNotCalledHealthy(@TempDir Path folder) throws IOException {
    assertThat(Smartctl.parse("")).isEmpty();
    assertThat(Smartctl.read(Files.createFile(folder.resolve("disk")))).isEmpty();
  }

  @Test
  void aVendorsAttributeIsNotTakenForWear() throws IOException {
    assertThat(
            parse(
                true,
                "'endurance_used':{'current_percent':99},'ata_smart_attributes':{'table':["
                    + "{'id':230,'name':'Media_Wearout_Indicator','value':1}]}"))
        .contains(SmartHealth.getDefaultInstance());
  }

  @Test
  void aScsiDiskWarnsOfWearUnderEitherKey() throws IOException {
    for (String field :
        List.of(
            "'scsi_percentage_used_endurance_indicator':95",
            "'endurance_used':{'current_percent':95}")) {
      assertThat(parse(true, field).orElseThrow().getWarning()).startsWith("95%");
    }
  }

  @Test
  void aCachedDeviceHasTheWarningOfItsDiskAndTheWearOfItsCache() {
    Map<Path, SmartHealth> disks =
        Map.of(
            Path.of("/dev/sdb"),
                SmartHealth.newBuilder().setWarning("unreadable sectors: 3").build(),
            Path.of("/dev/nvme0n1"), SmartHealth.newBuilder().setWearPercent(40).build());
    SmartHealth worst = Smartctl.worstOf(disks, true).orElseThrow();
    assertThat(worst.getWarning()).isEqualTo("/dev/sdb: unreadable sectors: 3");
    assertThat(worst.getWearPercent()).isEqualTo(40);
  }
}
