package io.ashlar.node.csi;

import com.google.common.base.Ascii;
import io.ashlar.control.v1.VolumeProblem;
import io.ashlar.control.v1.VolumeProblem.Kind;
import io.ashlar.keys.KeyException;
import io.ashlar.model.VolumeId;
import io.ashlar.node.mount.CommandException;
import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/**
 * Why volumes fail to mount, grow or unmount on this node, for CSI volume health and the cluster's
 * status. Bounded, because no unstage follows a stage that failed for good. Thread-safe.
 */
final class MountFailures {

  /** Outlasts the kubelet's longest backoff and a call's timeout, two minutes each. */
  static final Duration RETRY_WINDOW = Duration.ofMinutes(5);

  /** Outside Kubernetes nothing retries the mount, and the file system stays corrupt. */
  private static final Duration CORRUPTION_RETENTION = Duration.ofDays(1);

  private static final int VOLUMES_MAX = 1024;
  private static final int REPORTS_MAX = 128;
  private static final int DETAIL_CHARS_MAX = 400;

  /** The kubelet's paths would crowd out the error. */
  private static final Pattern LONG_PATH = Pattern.compile("(?<= )/[^ :',]{60,}");

  private static final Set<Status.Code> TRANSIENT =
      Set.of(
          Status.Code.UNAVAILABLE,
          Status.Code.ABORTED,
          Status.Code.DEADLINE_EXCEEDED,
          Status.Code.CANCELLED);

  /** A stage or a publish. */
  interface Attempt {
    void run() throws IOException;
  }

  /**
   * @param reportedFromMillis later than the failure if a retry may still succeed
   */
  private record Failure(Kind kind, String message, long millis, long reportedFromMillis) {}

  private record Secrets(Map<String, String> entries, long millis) {}

  private final LongSupplier clock;
  private final SequencedMap<VolumeId, Failure> mounts = new LinkedHashMap<>();
  private final SequencedMap<VolumeId, Failure> corrupt = new LinkedHashMap<>();
  private final SequencedMap<VolumeId, Failure> expansions = new LinkedHashMap<>();
  private final SequencedMap<VolumeId, Failure> unmounts = new LinkedHashMap<>();
  private final Map<VolumeId, Secrets> secrets = new HashMap<>();

  /**
   * @param clock the wall clock, in milliseconds
   */
  MountFailures(LongSupplier clock) {
    this.clock = clock;
  }

  /** Runs a stage or a publish, and keeps its outcome. */
  void mounting(VolumeId volume, Map<String, String> given, Attempt attempt) throws IOException {
    try {
      attempt.run();
    } catch (IOException | RuntimeException failed) {
      mountFailed(volume, given, failed);
      throw failed;
    }
    resolved(volume);
  }

  private synchronized void mountFailed(
      VolumeId volume, Map<String, String> given, Exception cause) {
    if (Status.fromThrowable(cause).getCode() == Status.Code.NOT_FOUND) {
      resolved(volume);
      return;
    }
    long now = clock.getAsLong();
    long reportedFrom = now;
    if (isTransient(cause)) {
      Failure last = mounts.get(volume);
      boolean repeated = last != null && now - last.millis < RETRY_WINDOW.toMillis();
      reportedFrom = repeated ? last.reportedFromMillis : now + RETRY_WINDOW.toMillis();
    }
    Failure failure = new Failure(kindOf(cause), StatusMapper.describe(cause), now, reportedFrom);
    put(mounts, volume, failure);
    if (failure.kind == Kind.FILE_SYSTEM_CORRUPT) {
      put(corrupt, volume, failure);
      if (!given.isEmpty()) {
        secrets.put(volume, new Secrets(given, now));
      }
    }
  }

  private static boolean isTransient(Exception cause) {
    return switch (cause) {
      case RefusedException refused ->
          refused.kind() == RefusedException.Kind.IN_PROGRESS
              || refused.kind() == RefusedException.Kind.UNREACHABLE;
      case KeyException locked -> locked.kind() == KeyException.Kind.UNREACHABLE;
      case CommandException command -> command.timedOut() || command.busy();
      default -> TRANSIENT.contains(Status.fromThrowable(cause).getCode());
    };
  }

  private static Kind kindOf(Exception cause) {
    return switch (cause) {
      case RefusedException refused when refused.kind() == RefusedException.Kind.CORRUPT ->
          Kind.FILE_SYSTEM_CORRUPT;
      case RefusedException refused when refused.kind() == RefusedException.Kind.WRONG_CONTENT ->
          Kind.WRONG_CONTENT;
      case KeyException _ -> Kind.KEY_REFUSED;
      case CommandException command
          when command.getMessage().startsWith("'mount ") && !isTransient(command) ->
          Kind.MOUNT_REFUSED;
      default -> Kind.MOUNT_FAILED;
    };
  }

  /** The volume is mounted, or its file system was repaired. */
  synchronized void resolved(VolumeId volume) {
    mounts.remove(volume);
    corrupt.remove(volume);
    secrets.remove(volume);
  }

  /** No pod waits for it any more. A corruption stays. */
  synchronized void unstaged(VolumeId volume) {
    mounts.remove(volume);
    expansions.remove(volume);
  }

  /**
   * Runs an unpublish or an unstage, and keeps its outcome. A stalled volume has its own finding.
   */
  void unmounting(String volumeId, Attempt attempt) throws IOException {
    Optional<VolumeId> volume = Requests.volumeId(volumeId);
    try {
      attempt.run();
    } catch (IOException | RuntimeException failed) {
      if (failed instanceof IOException || !isTransient(failed)) {
        volume.ifPresent(it -> unmountFailed(it, failed));
      }
      throw failed;
    }
    volume.ifPresent(this::unmounted);
  }

  /**
   * A process that holds a mount for a moment is no news, so only a retry's failure is reported.
   */
  private synchronized void unmountFailed(VolumeId volume, Exception cause) {
    long now = clock.getAsLong();
    Failure last = unmounts.get(volume);
    boolean repeated = last != null && now - last.millis < RETRY_WINDOW.toMillis();
    put(
        unmounts,
        volume,
        new Failure(
            Kind.UNMOUNT_FAILED,
            StatusMapper.describe(cause),
            now,
            repeated ? now : Long.MAX_VALUE));
  }

  private synchronized void unmounted(VolumeId volume) {
    unmounts.remove(volume);
  }

  /** Runs a NodeExpandVolume, and keeps a failure unless the request was at fault. */
  <T> T expanding(VolumeId volume, VolumeTasks.Task<T> attempt) throws IOException {
    try {
      T result = attempt.run();
      expanded(volume);
      return result;
    } catch (IOException | RuntimeException failed) {
      boolean refusedState =
          failed instanceof RefusedException refused
              && refused.kind() == RefusedException.Kind.WRONG_STATE;
      if (refusedState || (failed instanceof IOException && !isTransient(failed))) {
        notExpanded(volume, StatusMapper.describe(failed));
      }
      throw failed;
    }
  }

  /** The first reason stays: staging knows more than the kubelet's later attempts. */
  synchronized void notExpanded(VolumeId volume, String reason) {
    if (!expansions.containsKey(volume)) {
      long now = clock.getAsLong();
      put(expansions, volume, new Failure(Kind.EXPANSION_FAILED, reason, now, now));
    }
  }

  synchronized void expanded(VolumeId volume) {
    expansions.remove(volume);
  }

  private static void put(
      SequencedMap<VolumeId, Failure> failures, VolumeId volume, Failure failure) {
    failures.putLast(volume, failure);
    if (failures.size() > VOLUMES_MAX) {
      failures.pollFirstEntry();
    }
  }

  /** Of the last stage or publish, if that failed. */
  synchronized Optional<String> message(VolumeId volume) {
    return Optional.ofNullable(mounts.get(volume)).map(Failure::message);
  }

  /** Those of a recent stage that found the file system corrupt. They unlock it for a repair. */
  synchronized Map<String, String> secrets(VolumeId volume) {
    expire(clock.getAsLong());
    Secrets found = secrets.get(volume);
    return found == null ? Map.of() : found.entries;
  }

  private void expire(long now) {
    secrets.values().removeIf(it -> now - it.millis > RETRY_WINDOW.toMillis());
    corrupt.values().removeIf(it -> now - it.millis > CORRUPTION_RETENTION.toMillis());
  }

  /** For the next heartbeat. */
  synchronized List<VolumeProblem> problems() {
    long now = clock.getAsLong();
    expire(now);
    List<VolumeProblem> all = new ArrayList<>();
    corrupt.forEach((volume, failure) -> all.add(problem(volume, failure)));
    mounts.forEach((volume, failure) -> {
      boolean current = now - failure.millis <= RETRY_WINDOW.toMillis();
      if (current && failure.millis >= failure.reportedFromMillis && !corrupt.containsKey(volume)) {
        all.add(problem(volume, failure));
      }
    });
    unmounts.forEach((volume, failure) -> {
      if (now - failure.millis <= RETRY_WINDOW.toMillis()
          && failure.millis >= failure.reportedFromMillis) {
        all.add(problem(volume, failure));
      }
    });
    expansions.forEach((volume, failure) -> all.add(problem(volume, failure)));
    return all.subList(0, Math.min(all.size(), REPORTS_MAX));
  }

  private static VolumeProblem problem(VolumeId volume, Failure failure) {
    // The remedy for a failed unmount needs the path.
    String detail =
        failure.kind == Kind.UNMOUNT_FAILED
            ? failure.message
            : LONG_PATH.matcher(failure.message).replaceAll("...");
    return VolumeProblem.newBuilder()
        .setVolumeId(volume.value())
        .setKind(failure.kind)
        .setDetail(Ascii.truncate(detail, DETAIL_CHARS_MAX, "..."))
        .setFailedMillis(failure.millis)
        .build();
  }
}
