package io.ashlar.controller.platform;

import io.ashlar.controller.state.ClaimTemplate;
import io.ashlar.controller.state.Replacement;
import io.ashlar.controller.state.ScaledWorkload;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * Creates the orchestrator's claims, and holds their volumes. Calls block, and throw a {@link
 * RefusedException} that says what to do.
 */
public interface ClaimObjects {
  /** Empty if the volume has no PersistentVolume that names a claim. */
  Optional<ClaimTemplate> templateOf(VolumeRecord volume);

  /** Refuses if {@link #bind} would, as far as that can be known. Changes nothing. */
  void requireBindable(ClaimTemplate claim, String volumeName, long sizeBytes);

  /** The smallest quota, in bytes, that counts this claim's request. Empty if none does. */
  default Optional<Long> storageQuota(String namespace, String claim) {
    return Optional.empty();
  }

  /** A consistent read. Empty if there is no such namespace. */
  default Optional<NamespaceIdentity> namespace(String name) {
    return Optional.of(NamespaceIdentity.TIMELESS);
  }

  /** Creates a PersistentVolume and its claim. Idempotent. */
  void bind(ClaimTemplate claim, VolumeRecord volume);

  /**
   * Deletes the volume's claim if its annotations and creation time pass the test, and says
   * whether.
   */
  boolean deleteIf(VolumeRecord volume, BiPredicate<Map<String, String>, Instant> test);

  /**
   * Why its content must not be replaced: machines outside the cluster would reconnect to it
   * unawares. Also one of {@link Users#obstacles}.
   */
  default Optional<String> exportObstacle(VolumeRecord volume) {
    return Optional.empty();
  }

  /** Who uses the volume's claim now. */
  Users usersOf(VolumeRecord volume);

  /**
   * Keeps new pods from mounting the volume where it is attached, and gracefully deletes the pods
   * that have it. The caller must already refuse attachments. Idempotent.
   */
  Held hold(VolumeRecord volume);

  /** Prepares the end of a hold. Returns what that still waits for. Idempotent. */
  Optional<String> release(VolumeRecord volume);

  /**
   * The exception to holding: Deployments whose new pod would keep the volume staged, when only
   * staging it again can unlock it.
   */
  List<ScaledWorkload> workloadsToStop(VolumeRecord volume);

  /** Scales a workload down, unless it is gone or has been scaled since. Idempotent. */
  void stop(ScaledWorkload workload);

  /** Scales it up again, likewise. */
  void start(ScaledWorkload workload);

  /** A consistent read. Empty unless the claim is bound to an Ashlar volume. */
  Optional<VolumeId> volumeOf(String namespace, String claim);

  /** Empty unless the volume is bound to a claim that is not being deleted. */
  Optional<Replacement.Binding> bindingOf(VolumeRecord volume);

  /**
   * Makes the claim's PersistentVolume name the incoming volume. The displaced one must be held and
   * detached. Returns what that still waits for. Idempotent.
   */
  Optional<String> rebind(Replacement replacement, long sizeBytes, StalePods stale);

  /**
   * Refuses if {@link #rebind} would fail or end a workload, as far as that can be known. Changes
   * nothing.
   */
  void requireRebindable(Replacement replacement, long sizeBytes);

  /**
   * Whether the orchestrator still wants the volume on this node, and is only removing the
   * attachment of the volume that it replaced.
   */
  default boolean detachesPredecessor(VolumeId volume, NodeId node) {
    return false;
  }

  /** Those that the CLI has recorded. */
  List<Migration> migrations();

  /**
   * @param pods the names of those that have not ended
   * @param running those of them that have started
   * @param obstacles why some must not be deleted, with the remedy
   * @param notes what the user should know before they are deleted
   */
  record Users(
      List<String> pods, List<String> running, List<String> obstacles, List<String> notes) {
    public static final Users NONE = new Users(List.of(), List.of(), List.of(), List.of());
  }

  /**
   * @param stopping the pods that may still write
   * @param nodes where the orchestrator asks for the attachment again
   */
  record Held(List<String> stopping, List<NodeId> nodes) {
    public static final Held NONE = new Held(List.of(), List.of());
  }

  /**
   * @param claim NAMESPACE/NAME
   * @param phase in lower case
   */
  record Migration(String claim, String phase, long startedMillis) {
    public boolean isDone() {
      return phase.equals("done");
    }
  }
}
