package io.ashlar.controller.csi;

import io.ashlar.controller.keys.WrappingKeys;
import io.ashlar.controller.reconcile.Attention;
import io.ashlar.controller.reconcile.Cluster;
import io.ashlar.controller.reconcile.RecordRecovery;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.VolumeKeys;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.keys.KeySources;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * What handlers share: finding volumes, having work done, waiting for it.
 *
 * @param keyFile wrapping keys of encrypted volumes, for calls that bring no secrets
 */
public record VolumeWork(
    Cluster cluster,
    Attention attention,
    VolumeWaits waits,
    ClaimLabels claims,
    Duration longestWait,
    Optional<Path> keyFile,
    WrappingKeys keys) {

  /** Without a cluster key or Vault login. */
  public VolumeWork(
      Cluster cluster,
      Attention attention,
      VolumeWaits waits,
      ClaimLabels claims,
      Duration longestWait,
      Optional<Path> keyFile) {
    this(
        cluster,
        attention,
        waits,
        claims,
        longestWait,
        keyFile,
        new WrappingKeys(new KeySources(keyFile, Optional.empty()), Optional.empty()));
  }

  /** The same for callers that wait less. */
  public VolumeWork waiting(Duration longest) {
    return longest.compareTo(longestWait) < 0
        ? new VolumeWork(cluster, attention, waits, claims, longest, keyFile, keys)
        : this;
  }

  public CallDeadline deadline() {
    return CallDeadline.ofCall(longestWait);
  }

  /**
   * The volume with this id; none for ids that never were ours.
   *
   * @throws RefusedException UNREACHABLE if its record may be an old one, from a backup
   */
  public Optional<Versioned<VolumeRecord>> find(String volumeId) {
    cluster.nodes().awaitAllSpoken();
    Optional<Versioned<VolumeRecord>> found = findUnsure(volumeId);
    found
        .filter(it -> !cluster.isSure(it.value()))
        .ifPresent(
            it -> {
              throw new RefusedException(
                  Kind.UNREACHABLE, "volume %s cannot be used yet%s", volumeId, problem(it.key()));
            });
    return found;
  }

  /** The same, though its record may be an old one. */
  Optional<Versioned<VolumeRecord>> findUnsure(String volumeId) {
    return VolumeKeys.ofId(volumeId)
        .flatMap(cluster.volumes()::get)
        .filter(found -> isSame(found.value(), volumeId));
  }

  /**
   * The same, only if its record is an old one, from a backup, and cannot be made right now. More
   * may be done with such a volume, so nobody gets one that is only still to be looked at.
   */
  Optional<Versioned<VolumeRecord>> findOld(String volumeId) {
    cluster.nodes().awaitAllSpoken();
    findUnsureOnly(volumeId).ifPresent(new RecordRecovery(cluster)::recover);
    return findUnsureOnly(volumeId);
  }

  private Optional<Versioned<VolumeRecord>> findUnsureOnly(String volumeId) {
    return findUnsure(volumeId).filter(found -> !cluster.isSure(found.value()));
  }

  /** The volume that has this id, or else this name; its record may be an old one. */
  public Optional<Versioned<VolumeRecord>> findByIdOrName(String idOrName) {
    return findUnsure(idOrName)
        .or(
            () ->
                cluster
                    .volumes()
                    .get(VolumeKeys.ofName(idOrName))
                    .filter(found -> found.value().spec().name().equals(idOrName)));
  }

  /** A volume that users see; one in deletion is not there any more. */
  Versioned<VolumeRecord> require(String volumeId) {
    Versioned<VolumeRecord> found =
        find(volumeId)
            .filter(volume -> !volume.value().deleted())
            .orElseThrow(() -> gone(volumeId));
    if (!found.value().visible()) {
      throw new RefusedException(Kind.IN_PROGRESS, "volume %s is still being created", volumeId);
    }
    return found;
  }

  /**
   * Changes a volume's record: as it is now, however often it changes meanwhile, or only as it was
   * at a revision.
   *
   * @return as it is then; none if it is gone
   * @throws RefusedException STALE if it has another revision
   */
  Optional<Versioned<VolumeRecord>> update(
      String volumeId, OptionalLong atRevision, UnaryOperator<VolumeRecord> change) {
    Optional<Versioned<VolumeRecord>> found = find(volumeId);
    if (found.isEmpty()) {
      return found;
    }
    Versioned<VolumeRecord> volume = found.get();
    requireRevision(volume, atRevision);
    if (atRevision.isEmpty()) {
      return cluster
          .volumes()
          .update(volume.key(), now -> isSame(now, volumeId) ? change.apply(now) : now)
          .filter(now -> isSame(now.value(), volumeId));
    }
    return Optional.of(
        cluster
            .volumes()
            .swap(volume, change.apply(volume.value()))
            .orElseThrow(() -> stale(volumeId, atRevision.getAsLong())));
  }

  /**
   * @throws RefusedException STALE if another revision is wanted than the volume has
   */
  static void requireRevision(Versioned<VolumeRecord> volume, OptionalLong wanted) {
    if (wanted.isPresent() && wanted.getAsLong() != volume.revision()) {
      throw stale(volume.value().id().value(), wanted.getAsLong());
    }
  }

  private static RefusedException stale(String volumeId, long revision) {
    return new RefusedException(
        Kind.STALE, "volume %s has changed since revision %d", volumeId, revision);
  }

  private static boolean isSame(VolumeRecord record, String volumeId) {
    return record.id().value().equals(volumeId);
  }

  /** For a volume that is not there. */
  public static RefusedException gone(String volumeId) {
    return new RefusedException(Kind.NOT_FOUND, "volume '%s' does not exist", volumeId);
  }

  /**
   * Kicks and waits.
   *
   * @throws RefusedException IN_PROGRESS, saying what is waited for, if time is over first
   */
  Optional<VolumeRecord> await(
      String key, String what, CallDeadline deadline, Predicate<Optional<VolumeRecord>> wanted) {
    attention.kick(key);
    Optional<VolumeRecord> now = waits.until(key, deadline, wanted);
    if (!wanted.test(now)) {
      throw new RefusedException(
          Kind.IN_PROGRESS, "%s goes on; repeat the call to join it%s", what, problem(key));
    }
    return now;
  }

  /** Why work on a volume does not get on, as far as this controller knows; or empty. */
  public String problem(String key) {
    return attention.problem(key).map(problem -> ": " + problem).orElse("");
  }
}
