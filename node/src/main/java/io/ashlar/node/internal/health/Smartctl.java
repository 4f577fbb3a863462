package io.ashlar.node.internal.health;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.control.v1.SmartHealth;
import io.ashlar.node.mount.ChildProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads a disk's own health data with smartmontools. */
final class Smartctl {
  private static final Logger LOG = LoggerFactory.getLogger(Smartctl.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int WORN_PERCENT = 90;

  /** ATA attributes whose normalized value is the percentage of endurance that is left. */
  private static final Set<String> LIFE_LEFT =
      Set.of(
          "Wear_Leveling_Count",
          "Media_Wearout_Indicator",
          "SSD_Life_Left",
          "Percent_Lifetime_Remain");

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
                      "--nocheck=standby",
                      device.toRealPath().toString()))
              .output());
    } catch (IOException failed) {
      LOG.debug("event=smart_not_read path={} reason=\"{}\"", device, failed.getMessage());
      return Optional.empty();
    }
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

  private static Optional<Integer> wearPercent(JsonNode report) {
    Stream<Integer> stated =
        Stream.of(
                "/nvme_smart_health_information_log/percentage_used",
                "/scsi_percentage_used_endurance_indicator")
            .map(report::at)
            .filter(JsonNode::isInt)
            .map(JsonNode::asInt);
    // Some firmware leaves the value at 0 from the start.
    Stream<Integer> ata =
        report
            .at("/ata_smart_attributes/table")
            .valueStream()
            .filter(
                it -> LIFE_LEFT.contains(it.path("name").asText()) && it.path("value").asInt() > 0)
            .map(it -> 100 - it.path("value").asInt());
    return Stream.concat(stated, ata).filter(it -> it >= 0).findFirst();
  }
}
