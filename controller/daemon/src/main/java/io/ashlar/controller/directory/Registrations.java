package io.ashlar.controller.directory;

import io.ashlar.controller.state.NodeRecord;
import io.ashlar.controller.state.RecordedDisks;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.model.StartRules;
import io.ashlar.model.StartRules.Directory;
import io.ashlar.model.StartRules.Name;
import io.ashlar.model.StartRules.Outcome;
import io.ashlar.model.StartRules.Row;
import java.util.Optional;
import java.util.Set;

/** Applies {@link StartRules} to a registration and the node's record. Pure. */
final class Registrations {
  private Registrations() {}

  /**
   * @throws RefusedException if another machine is alive under this name
   */
  static void requireNameFree(NodeRecord node, Optional<NodeStatus> known) {
    if (known.isEmpty()) {
      return;
    }
    NodeRecord old = known.get().record();
    // A clone of a machine has the same state directory. A restart keeps the boot or the address.
    boolean otherMachine =
        old.stateDirId() != node.stateDirId()
            || (!old.bootId().equals(node.bootId())
                && !old.agentAddress().equals(node.agentAddress()));
    Row row =
        decide(known.get().reachable() && otherMachine ? Name.IN_USE : Name.OWN, Directory.OWN);
    if (row.outcome() == Outcome.REFUSED) {
      throw new RefusedException(
          RefusedException.Kind.CONFLICT,
          "node %s is registered from another state directory or machine (%x at %s, not %x at %s)"
              + " and alive. %s",
          node.id(),
          old.stateDirId(),
          old.agentAddress(),
          node.stateDirId(),
          node.agentAddress(),
          row.advice(node.id(), ""));
    }
  }

  /**
   * The record after a further registration.
   *
   * @throws RefusedException during an adoption of the node's disks
   */
  static NodeRecord again(NodeRecord old, NodeRecord node) {
    RecordedDisks disks = RecordedDisks.of(old);
    long reporter = disks.instance();
    // Only the process that reported other disks is known not to have the adopted ones.
    Optional<RecordedDisks.Adoption> adoption =
        disks.adoption().filter(it -> !it.ofAbsent() || reporter != node.instance());
    boolean sameDirectory = old.stateDirId() == node.stateDirId();
    Row row =
        decide(
            adoption.isPresent() ? Name.IN_ADOPTION : Name.OWN,
            sameDirectory ? Directory.OWN : Directory.REPLACED);
    if (row.outcome() == Outcome.REFUSED) {
      throw new RefusedException(
          RefusedException.Kind.CONFLICT,
          "node %s is adopting the disks of node %s. %s",
          adoption.orElseThrow().node(),
          node.id(),
          row.advice(node.id(), ""));
    }
    if (row.outcome() == Outcome.JOINS_SUSPECT
        && !disks.disks().isEmpty()
        && disks.suspectStart().isEmpty()) {
      disks = disks.withSuspectStart(Optional.of(row.name()));
    }
    // Another state directory is another machine, which inherits no cordon or drain.
    return (sameDirectory ? node.withScheduling(old.scheduling()) : node)
        .withDisks(disks)
        .withFlushes(old.flushes());
  }

  private static Row decide(Name name, Directory directory) {
    return StartRules.decide(new StartRules.Facts(name, directory, Set.of()));
  }
}
