package io.ashlar.node.health;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.control.v1.SmartHealth;
import io.ashlar.node.mount.ChildProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads a disk's own health data with smartmontools. */
final class Smartctl {
  private static final Logger LOG = LoggerFactory.getLogger(Smartctl.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int WORN_PERCENT = 90;

  /** In the ATA device statistics. */
  private static final String ATA_WEAR = "Percentage Used Endurance Indicator";

  /** The bits of NVMe's critical warning, lowest first. */
  private static final List<String> NVME_WARNINGS =
      List.of(
          "its spare capacity is low",
          "its temperature is out of range",
          "its reliability is degraded",
          "it is read-only",
          "its power-loss protection has failed");

  private Smartctl() {}

  /** Empty if the tool is missing, or the device has no such data or sleeps. Blocks. */
  static Optional<SmartHealth> read(Path device) {
    try {
      // The exit code is a bit mask that is also set for a readable, failing disk.
      return parse(
          ChildProcess.run(
                  TIMEOUT,
                  List.of(
                      "smartctl",
                      "--json=c",
                      "--health",
                      "--attributes",
                      "--log=ssd",
                      "--nocheck=standby",
                      device.toRealPath().toString()))
              .output());
    } catch (IOException failed) {
      LOG.debug("event=smart_not_read path={} reason=\"{}\"", device, failed.getMessage());
      return Optional.empty();
    }
  }

  /**
   * All warnings and the highest wear of the disks beneath one device.
   *
   * @param named whether a warning says which disk it is about
   */
  static Optional<SmartHealth> worstOf(Map<Path, SmartHealth> disks, boolean named) {
    if (disks.isEmpty()) {
      return Optional.empty();
    }
    SmartHealth.Builder worst = SmartHealth.newBuilder();
    List<String> warnings = new ArrayList<>();
    disks.forEach((disk, health) -> {
      if (!health.getWarning().isEmpty()) {
        warnings.add((named ? disk + ": " : "") + health.getWarning());
      }
      if (health.hasWearPercent()) {
        worst.setWearPercent(Math.max(worst.getWearPercent(), health.getWearPercent()));
      }
    });
    return Optional.of(worst.setWarning(String.join("; ", warnings)).build());
  }

  static Optional<SmartHealth> parse(String json) throws IOException {
    JsonNode report = new ObjectMapper().readTree(json);
    JsonNode passed = report.at("/smart_status/passed");
    if (!passed.isBoolean()) {
      return Optional.empty();
    }
    List<String> warnings = warnings(report);
    if (!passed.asBoolean() && warnings.isEmpty()) {
      warnings.add("its self-assessment has failed");
    }
    Optional<Integer> wear = wearPercent(report);
    wear.filter(it -> it >= WORN_PERCENT)
        .ifPresent(it -> warnings.add(it + "% of its endurance is used"));
    SmartHealth.Builder health = SmartHealth.newBuilder().setWarning(String.join(", ", warnings));
    wear.ifPresent(health::setWearPercent);
    return Optional.of(health.build());
  }

  private static List<String> warnings(JsonNode report) {
    List<String> warnings = new ArrayList<>();
    int bits = report.at("/nvme_smart_health_information_log/critical_warning").asInt();
    for (int bit = 0; bit < NVME_WARNINGS.size(); bit++) {
      if ((bits & (1 << bit)) != 0) {
        warnings.add(NVME_WARNINGS.get(bit));
      }
    }
    for (JsonNode attribute : report.at("/ata_smart_attributes/table")) {
      String name = attribute.path("name").asText();
      long raw = attribute.at("/raw/value").asLong();
      if (attribute.path("when_failed").asText().equals("now")) {
        warnings.add(name + " has reached its threshold");
      } else if (name.equals("Current_Pending_Sector") && raw > 0) {
        warnings.add("unreadable sectors: " + raw);
      }
    }
    return warnings;
  }

  /** Only from standard counters: an ATA attribute of one name counts up or down, by vendor. */
  private static Optional<Integer> wearPercent(JsonNode report) {
    Stream<JsonNode> ata =
        report
            .at("/ata_device_statistics/pages")
            .valueStream()
            .flatMap(page -> page.path("table").valueStream())
            .filter(it -> it.path("name").asText().equals(ATA_WEAR))
            .map(it -> it.path("value"));
    // For an ATA disk, smartctl estimates endurance_used from those attributes.
    Stream<JsonNode> others =
        Stream.of(
                "/nvme_smart_health_information_log/percentage_used",
                "/scsi_percentage_used_endurance_indicator",
                "/endurance_used/current_percent")
            .filter(_ -> !report.has("ata_smart_attributes"))
            .map(report::at);
    return Stream.concat(ata, others)
        .filter(JsonNode::isInt)
        .map(JsonNode::asInt)
        .filter(it -> it >= 0)
        .findFirst();
  }
}
