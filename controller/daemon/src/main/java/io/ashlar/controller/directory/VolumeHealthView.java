package io.ashlar.controller.directory;

import io.ashlar.controller.directory.health.HealthRules;
import io.ashlar.controller.directory.health.Presence;
import io.ashlar.controller.directory.health.VolumeHealth;
import io.ashlar.controller.directory.health.VolumeLinks;
import io.ashlar.controller.state.HealthReport;
import io.ashlar.controller.state.VolumeFault;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Judges volumes by what this controller knows of their nodes now. Does not block. */
public record VolumeHealthView(NodeDirectory nodes) {
  public HealthReport of(VolumeRecord record) {
    return assess(record).report();
  }

  public VolumeHealth assess(VolumeRecord record) {
    VolumeHealth health = HealthRules.assess(record, nodes, nodes.observations(), faults(record));
    return health.withReport(links(record).adjust(health.report()));
  }

  public VolumeLinks links(VolumeRecord record) {
    return VolumeLinks.of(record, nodes.connectivity(), nodes::isReachable);
  }

  /** A hung disk is the better explanation of a stall, and shows before any request waits. */
  private List<VolumeFault> faults(VolumeRecord record) {
    List<VolumeFault> reported = nodes.faults().of(record, nodes::isReachable);
    for (Member member : record.membership().members()) {
      if (member.inSync() && nodes.dependencies().isStalled(member)) {
        VolumeFault stall =
            new VolumeFault(
                VolumeFault.Kind.STALLED,
                "a disk under the replica on " + member.node() + " hangs");
        return Stream.concat(
                reported.stream().filter(it -> it.kind() != stall.kind()), Stream.of(stall))
            .toList();
      }
    }
    return reported;
  }

  /** Whether too few in-sync replicas are on disks that complete requests. */
  public boolean waitsForHungDisk(VolumeRecord record) {
    long hung =
        record.membership().members().stream()
            .filter(member -> member.inSync() && nodes.dependencies().isStalled(member))
            .count();
    return hung > 0 && of(record).available() - hung < record.spec().copiesToWrite();
  }

  /** Whether an in-sync replica is incomplete for lack of a disk that may work again. */
  public boolean awaitsDisk(VolumeRecord record) {
    return record.membership().members().stream()
        .anyMatch(member -> member.inSync() && isDefective(member) && nodes.awaitsDisk(member));
  }

  /** In sync, on a live node, and reported by that node: a replica that automation may rely on. */
  public boolean isIntact(Member member) {
    return member.inSync()
        && nodes.isHeard(member.node())
        && !nodes.dependencies().isStalled(member)
        && nodes.observations().presence(member) == Presence.PRESENT;
  }

  /** Whether a new coordinator would find every in-sync replica, and evict none. */
  public boolean areAllIntact(VolumeRecord record) {
    return record.membership().members().stream().filter(Member::inSync).allMatch(this::isIntact);
  }

  /** Whether its node has reported that it lacks all or part of this replica. */
  public boolean isDefective(Member member) {
    return nodes.observations().presence(member).isDefect();
  }

  /** Whether its node has reported nothing that keeps this replica from serving. */
  public boolean mayServe(Member member) {
    return nodes.observations().presence(member).mayServe();
  }

  /** Whether its node runs without this replica, or without a disk that it needs. */
  public boolean isQuarantined(Member member) {
    return nodes.observations().presence(member) == Presence.QUARANTINED;
  }

  /** Why the volume as a whole is quarantined, if it is. */
  public Optional<String> quarantine(VolumeRecord record) {
    return HealthRules.quarantine(record, nodes, nodes.observations());
  }

  /** Whether a live node other than this one has an in-sync replica. */
  public boolean survives(VolumeRecord record, NodeId lost) {
    return record.membership().members().stream()
        .filter(member -> member.inSync() && !member.node().equals(lost))
        .anyMatch(member ->
            nodes.isHeard(member.node())
                && mayServe(member)
                && !nodes.dependencies().isStalled(member));
  }
}
