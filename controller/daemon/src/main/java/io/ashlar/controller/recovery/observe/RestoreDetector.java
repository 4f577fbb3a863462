package io.ashlar.controller.recovery.observe;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Member;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a restore of the metadata store that its age does not show. An epoch is recorded before
 * any replica promises it, so a higher promise proves that the record has gone back. Thread-safe.
 *
 * <p>Only in-sync members count. Each in-sync set overlaps the previous one, so one of them has
 * seen the first change. Another member may have a history that an operator chose to discard.
 */
public final class RestoreDetector {
  private static final Logger log = LoggerFactory.getLogger(RestoreDetector.class);

  private RestoreDetector() {}

  /**
   * Starts a new era if the promise contradicts the stored record. Reads the store only if it
   * contradicts the given one, which may be stale.
   *
   * @return whether it does
   */
  public static boolean check(Cluster cluster, VolumeRecord known, Member member, int promised) {
    if (!contradicts(known, member, promised)) {
      return false;
    }
    Optional<VolumeRecord> outdated =
        cluster
            .volume(known.id())
            .map(Versioned::value)
            .filter(it -> contradicts(it, member, promised));
    outdated
        .filter(it -> it.era() >= cluster.clock().age().era())
        .ifPresent(it -> {
          log.warn(
              "a replica is ahead of its record volume={} node={} promised={} recorded={}",
              it.id(),
              member.node(),
              promised,
              it.membership().epoch());
          cluster.clock().refute(it.era());
        });
    return outdated.isPresent();
  }

  private static boolean contradicts(VolumeRecord record, Member member, int promised) {
    return promised > record.membership().epoch()
        && record.exists()
        && record.membership().inSync().contains(member.replica());
  }
}
