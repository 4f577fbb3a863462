package io.ashlar.controller.placement.space;

import io.ashlar.controller.metadata.CachedRecords;
import io.ashlar.controller.placement.SpacePolicy;
import io.ashlar.controller.state.PoolState;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.Restore;
import io.ashlar.controller.state.RestoreChanges;
import io.ashlar.controller.state.VolumeKeys;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.env.Clock;
import io.ashlar.model.ByteSizes;
import io.ashlar.model.Compression;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Admits the data of restores and imports. Neither a backup's manifest nor an image's size says how
 * much space the content takes, so they are admitted as they proceed. Thread-safe.
 */
public final class FillAdmission {
  /** After this time a pool's report includes a write. */
  private static final Duration REPORT_DELAY_MAX = Duration.ofSeconds(3);

  /**
   * @param running false while the restore waits for space, and claims none
   */
  private record Sized(String backup, long totalBytes, long remainingBytes, boolean running) {}

  /** Import data that was admitted since the pool's report last changed. */
  private record Unreported(PoolState pool, long bytes, long sinceNanos) {}

  /** A drill stays clear of the 80% at which a pool counts as filling. */
  private static final int DRILL_FREE_PERCENT = 25;

  private final SpaceAdmission admission;
  private final Clock clock;
  private final Map<VolumeId, Sized> restores = new ConcurrentHashMap<>();

  /** Guarded by the admission's lock. */
  private final Map<PoolId, Unreported> unreported = new HashMap<>();

  FillAdmission(SpaceAdmission admission, Clock clock) {
    this.admission = admission;
    this.clock = clock;
  }

  Map<VolumeId, Long> restoring(CachedRecords<VolumeRecord> volumes) {
    restores.keySet().removeIf(id -> VolumeKeys.ofId(id.value()).flatMap(volumes::get).isEmpty());
    return restores.entrySet().stream()
        .filter(it -> it.getValue().running())
        .collect(Collectors.toMap(Map.Entry::getKey, it -> it.getValue().remainingBytes()));
  }

  /**
   * Admits the next attempt of a restore, by the size that the last one found.
   *
   * @throws RefusedException if it does not fit
   */
  public void requireRestore(VolumeRecord volume) {
    Optional<String> shortage =
        admission.exclusively(ledger -> {
          long bytes = sized(volume).map(Sized::remainingBytes).orElse(0L);
          return shortage(ledger, volume, ledger.policy()::marginBytes, _ -> bytes);
        });
    if (shortage.isPresent()) {
      throw new RefusedException(RefusedException.Kind.EXHAUSTED, "%s", shortage.get());
    }
  }

  /**
   * Claims the rest of a running restore. The job counts bytes before compression, so the size of a
   * compressed volume stays unknown, and its restore runs until it reaches the margin.
   *
   * @param totalBytes 0 until the job knows
   * @return why it has to stop; empty if it may continue
   */
  public Optional<String> continueRestore(VolumeRecord volume, long doneBytes, long totalBytes) {
    boolean known = totalBytes > 0 && volume.spec().compression() == Compression.NONE;
    long remaining = known ? Math.max(0, totalBytes - doneBytes) : 0;
    return admission.exclusively(ledger -> {
      SpacePolicy policy = ledger.policy();
      boolean admitted =
          sized(volume).filter(it -> it.running() && it.totalBytes() == totalBytes).isPresent();
      Optional<String> shortage =
          shortage(
              ledger, volume, admitted ? policy::floorBytes : policy::marginBytes, _ -> remaining);
      restores
          .keySet()
          .removeIf(id -> ledger.volume(id).map(FillAdmission::backup).orElse("").isEmpty());
      if (known) {
        restores.put(
            volume.id(), new Sized(backup(volume), totalBytes, remaining, shortage.isEmpty()));
      } else {
        restores.remove(volume.id());
      }
      return shortage;
    });
  }

  private Optional<Sized> sized(VolumeRecord volume) {
    return Optional.ofNullable(restores.get(volume.id()))
        .filter(it -> it.backup().equals(backup(volume)));
  }

  /** The backup that is being applied, or empty. */
  private static String backup(VolumeRecord volume) {
    return RestoreChanges.active(volume)
        .flatMap(Restore::applying)
        .map(Restore.Applying::backup)
        .orElse("");
  }

  /**
   * Admits one chunk of an import.
   *
   * @return why it does not fit; empty if it may be written
   */
  public Optional<String> admitChunk(VolumeRecord volume, long bytes) {
    return admission.exclusively(ledger -> {
      Optional<String> shortage =
          shortage(
              ledger, volume, ledger.policy()::marginBytes, it -> unreported(it).bytes() + bytes);
      if (shortage.isEmpty()) {
        for (Account account : accounts(ledger, volume)) {
          Unreported before = unreported(account);
          unreported.put(
              account.id(),
              new Unreported(before.pool(), before.bytes() + bytes, before.sinceNanos()));
        }
      }
      return shortage;
    });
  }

  private Unreported unreported(Account account) {
    long now = clock.nanos();
    return Optional.ofNullable(unreported.get(account.id()))
        .filter(it ->
            it.pool().equals(account.pool()) && now - it.sinceNanos() < REPORT_DELAY_MAX.toNanos())
        .orElseGet(() -> new Unreported(account.pool(), 0, now));
  }

  private static List<Account> accounts(Ledger ledger, VolumeRecord volume) {
    return volume.replicas().stream()
        .flatMap(it -> ledger.live(it).stream())
        .filter(Account::isMeasured)
        .toList();
  }

  private Optional<String> shortage(
      Ledger ledger,
      VolumeRecord volume,
      ToLongFunction<PoolState> kept,
      ToLongFunction<Account> needed) {
    for (Account account : accounts(ledger, volume)) {
      long own =
          account.claims().stream()
              .filter(it -> it.kind() == Claim.Kind.RESTORE && it.volume().id().equals(volume.id()))
              .mapToLong(Claim::pendingBytes)
              .sum();
      long free = account.freeAfter(Claim.Kind.RESTORE) + own - needed.applyAsLong(account);
      long spared =
          RestoreChanges.isScratch(volume)
              ? account.pool().totalBytes() / 100 * DRILL_FREE_PERCENT
              : 0;
      if (free < Math.max(spared, kept.applyAsLong(account.pool()))) {
        long margin = Math.max(spared, ledger.policy().marginBytes(account.pool()));
        if (!RestoreChanges.isScratch(volume)
            && admission
                .trash()
                .request(
                    account.id(), margin - free, "the data of volume " + volume.spec().name())) {
          return Optional.of("waiting for the trash to free space on node " + account.id());
        }
        return Optional.of(
            ("not enough space on node %s: at least %s is missing, with %s kept free for running"
                    + " volumes. Add a disk, or delete volumes or snapshots")
                .formatted(
                    account.id(), ByteSizes.roundedUp(margin - free), ByteSizes.roundedUp(margin)));
      }
    }
    return Optional.empty();
  }
}
