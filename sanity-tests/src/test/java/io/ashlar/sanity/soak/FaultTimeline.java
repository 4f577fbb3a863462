package io.ashlar.sanity.soak;

import static io.ashlar.sanity.cluster.Report.say;

import io.ashlar.sanity.cluster.Beside;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;

/**
 * Records when faults struck which machines, and decides which failures they explain. Thread-safe.
 */
public final class FaultTimeline {
  /** The longest fault, and the recovery from it. */
  public static final Duration TIMEOUT = Duration.ofMinutes(4);

  /** Events follow the state that they report. */
  private static final Duration EVENT_DELAY = Duration.ofSeconds(3);

  /** No fault justifies these responses to a valid request. */
  private static final Set<Status.Code> FINAL =
      Set.of(
          Status.Code.NOT_FOUND,
          Status.Code.ALREADY_EXISTS,
          Status.Code.INVALID_ARGUMENT,
          Status.Code.OUT_OF_RANGE,
          Status.Code.DATA_LOSS);

  /** What a fault does besides making a machine slow or unreachable. */
  public enum Effect {
    NONE,
    /** Whatever the daemon was waiting for seems to take as long as the fault. */
    STOP,
    KILL,
    POWER_LOSS,
    /** The daemon is also killed, so that it uses the disk again. */
    DISK_FAILURE
  }

  /** Lasts until the cluster has recovered. */
  private record Round(Instant start, Instant end, Map<String, Effect> struck) {}

  private final boolean enabled;
  private final List<Round> rounds = new ArrayList<>();
  private final List<Instant> overloads = new ArrayList<>();
  private final Set<String> rebuilt = new HashSet<>();

  private FaultTimeline(boolean enabled) {
    this.enabled = enabled;
  }

  /** For a test that injects no faults beside its users. */
  public static FaultTimeline none() {
    return new FaultTimeline(false);
  }

  public static FaultTimeline enabled() {
    return new FaultTimeline(true);
  }

  public boolean isEnabled() {
    return enabled;
  }

  /** Prints a line with the time in the format of the daemons' logs. */
  public void note(String text) {
    say("%tT.%<tL %s".formatted(LocalTime.now(ZoneId.systemDefault()), text));
  }

  public synchronized void begin(Instant now, Map<String, Effect> struck) {
    rounds.add(new Round(now, Instant.MAX, Map.copyOf(struck)));
  }

  public synchronized void recovered(Instant now) {
    Round last = rounds.removeLast();
    rounds.add(new Round(last.start, now.plus(EVENT_DELAY), last.struck));
  }

  /** The host had far more runnable threads than cores in the minute before. */
  public synchronized void overloaded(Instant now) {
    overloads.add(now);
  }

  synchronized boolean wasOverloaded(Instant time) {
    return overloads.stream().anyMatch(it -> Duration.between(it, time).abs().toSeconds() < 30);
  }

  /** A user adds a replica to this volume, which is then degraded without a fault. */
  public synchronized void expectRebuild(String volumeId) {
    rebuilt.add(volumeId);
  }

  synchronized boolean mentionsRebuiltVolume(String text) {
    return rebuilt.stream().anyMatch(text::contains);
  }

  /** The struck machines of each round that had not ended by then. */
  public synchronized List<Map<String, Effect>> since(Instant time) {
    return rounds.stream().filter(it -> it.end.isAfter(time)).map(Round::struck).toList();
  }

  synchronized Map<String, Effect> at(Instant time) {
    return rounds.reversed().stream()
        .filter(it -> !it.start.isAfter(time) && it.end.isAfter(time))
        .map(Round::struck)
        .findFirst()
        .orElse(Map.of());
  }

  /**
   * Whether a volume with two in-sync replicas may return I/O errors: its node lost power, or one
   * replica lost unflushed writes while the other was struck too.
   */
  public boolean mayHaveEndedAttachment(String node, Instant attachedAt) {
    return since(attachedAt).stream()
        .anyMatch(it -> it.get(node) == Effect.POWER_LOSS || mayLoseLastReplica(it));
  }

  static boolean mayLoseLastReplica(Map<String, Effect> struck) {
    List<Effect> nodes =
        struck.keySet().stream().filter(it -> it.startsWith("node")).map(struck::get).toList();
    return nodes.size() > 1
        && (nodes.contains(Effect.POWER_LOSS) || nodes.contains(Effect.DISK_FAILURE));
  }

  /**
   * Repeats an idempotent CSI call as the sidecars do, but only if a fault explains its failure.
   */
  public <T> T call(Callable<T> call) throws Exception {
    Instant end = Instant.now().plus(TIMEOUT);
    while (true) {
      Instant begun = Instant.now();
      try {
        return call.call();
      } catch (StatusRuntimeException failed) {
        if (FINAL.contains(failed.getStatus().getCode())
            || since(begun).isEmpty()
            || Instant.now().isAfter(end)) {
          throw failed;
        }
        note("retrying after " + failed.getMessage());
        Thread.sleep(2_000);
      }
    }
  }

  /** Like {@link #call}, without a result. */
  public void retry(Beside.Work work) throws Exception {
    call(() -> {
      work.run();
      return true;
    });
  }
}
