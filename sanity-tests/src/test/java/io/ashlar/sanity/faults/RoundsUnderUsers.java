package io.ashlar.sanity.faults;

import com.google.common.util.concurrent.Uninterruptibles;
import io.ashlar.sanity.soak.FaultTimeline;
import io.ashlar.sanity.soak.FaultTimeline.Effect;
import io.ashlar.sanity.soak.LogAudit;
import io.ashlar.sanity.soak.RetryingApi;
import io.ashlar.sanity.soak.UserLoop;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs {@link FaultRounds} while users work, and records them in the users' timeline. */
final class RoundsUnderUsers {
  /** With this load average per core, threads wait for longer than a slow link or disk takes. */
  private static final int OVERLOAD = 5;

  private final RetryingApi api;
  private final FaultTimeline faults;
  private final List<UserLoop> loops;

  RoundsUnderUsers(RetryingApi api, List<UserLoop> loops) {
    this.api = api;
    this.faults = api.faults();
    this.loops = loops;
  }

  /** From now on, an overloaded host explains slow links and disks. */
  void watchLoad() {
    Thread.ofPlatform().daemon().name("load").start(this::sampleLoad);
  }

  private void sampleLoad() {
    OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
    while (true) {
      if (system.getSystemLoadAverage() > OVERLOAD * system.getAvailableProcessors()) {
        faults.overloaded(Instant.now());
      }
      Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(5));
    }
  }

  /** Returns when every volume is healthy again. */
  void strike(FaultRounds rounds, List<FaultRounds.Strike> strikes) throws Exception {
    Map<String, Effect> struck = new HashMap<>();
    strikes.forEach(it -> struck.put(it.machine().name(), effect(it.fault())));
    faults.note("FAULTS " + strikes);
    faults.begin(Instant.now(), struck);
    rounds.round(strikes);
    // Otherwise successive rounds could starve an operation until it times out.
    UserLoop.awaitCurrentSteps(loops);
    api.await(
        "/volumes",
        page ->
            page.path("items")
                .valueStream()
                .allMatch(
                    it -> it.path("state").asText().matches("Healthy|Creating|Deleting|Deleted")));
    faults.recovered(Instant.now());
    faults.note("RECOVERED");
  }

  /** One line for each kind of error or event that no round explains. */
  List<String> unexplainedLogLines(List<String> machines) throws IOException {
    List<String> unexplained = new ArrayList<>();
    for (String machine : machines) {
      Path folder = api.cluster().folder(machine);
      List<String> lines = new ArrayList<>(Files.readAllLines(folder.resolve("log")));
      if (machine.startsWith("node")) {
        lines.addAll(Files.readAllLines(folder.resolve("holder.log")));
      }
      unexplained.addAll(new LogAudit(faults).unexplained(machine, lines));
    }
    return unexplained;
  }

  private static Effect effect(Fault fault) {
    return switch (fault) {
      case STOPPED -> Effect.STOP;
      case KILLED -> Effect.KILL;
      case SWITCHED_OFF -> Effect.POWER_LOSS;
      case DISK_BROKEN -> Effect.DISK_FAILURE;
      default -> Effect.NONE;
    };
  }
}
