package io.ashlar.model;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides who a starting node is, and what its operator should do
 * (docs/internals/node-identity.md). The daemon passes what its state directory says of its disks,
 * since it must start without a controller. A controller passes what the metadata store says of the
 * name, the state directory and the disks. The decision depends on no earlier one, so the order of
 * events does not matter. Pure.
 */
public final class StartRules {
  private StartRules() {}

  /** The name, according to the metadata store. */
  public enum Name {
    /** Also if the store does not know it, or cannot be asked. */
    OWN,
    /** Another machine sends heartbeats under it. */
    IN_USE,
    /** Another node is adopting its disks. */
    IN_ADOPTION,
    /** Another node has adopted a disk that this one has too. */
    ADOPTED
  }

  /** The state directory. An older copy of the node's own shows only in its disks. */
  public enum Directory {
    OWN,
    /** It lists no disk. */
    EMPTY,
    /** The store knows the node by another one. */
    REPLACED,
    OTHER_NODE,
    OTHER_CLUSTER
  }

  /** A disk that the node has, or should have. */
  public enum Disk {
    CURRENT,
    /** Blank, or not recorded yet. */
    NEW,
    /** The state directory lists it, and no device has it. */
    MISSING,
    /** Only a copy was found that is older than the state directory says. */
    STALE,
    OTHER_NODE,
    OTHER_CLUSTER,
    /** The store lists it, and the node no longer does. */
    ABSENT,
    /** Its log ends before the position in the store. */
    REVERTED,
    /** It was absent. */
    RETURNED
  }

  /** What is known of one start. */
  public record Facts(Name name, Directory directory, Set<Disk> disks) {
    public Facts {
      disks = Set.copyOf(disks);
    }
  }

  /** What happens to the node. */
  public enum Outcome {
    /** The daemon exits, or the controllers do not register it. Nothing is changed. */
    REFUSED,
    /** It joins, and formats and opens none of its paths. */
    JOINS_WITHOUT_DISKS,
    /** It joins. The difference is recorded and reported, and its replicas are compared. */
    JOINS_SUSPECT,
    JOINS
  }

  /** The rows of the table. In the advice, SELF is the node, and OTHER another node or cluster. */
  public enum Row {
    SUPERSEDED(
        Outcome.REFUSED,
        "These disks were not erased: if OTHER adopted copies that were taken while this node ran,"
            + " they may hold later writes. To rejoin the cluster, detach them, and move the state"
            + " directory away"),
    OTHER_CLUSTER(
        Outcome.REFUSED,
        "Keep its disks and its state directory. If the metadata store was lost and cluster OTHER"
            + " is the one to continue, run \"ashlar cluster set-id OTHER\". Otherwise connect the"
            + " node to its own controllers. Only if none of its data is needed, start it with an"
            + " empty state directory and blank disks"),
    IN_ADOPTION(Outcome.REFUSED, "It registers by itself once the adoption has ended"),
    NAME_IN_USE(
        Outcome.REFUSED,
        "Power one of the two machines off. If this one is new, give it another name, with its own"
            + " state directory and disks"),
    RENAMED(
        Outcome.REFUSED,
        "Start the machine as node OTHER again. To keep the name SELF, move the state directory"
            + " away, start the daemon, and run \"ashlar node adopt OTHER --on SELF\""),
    DIRECTORY_OF_OTHER_NODE(
        Outcome.REFUSED,
        "If this machine is node OTHER, start it under that name, with its disks. Otherwise restore"
            + " its own state directory, or move this one away: a node that has all its disks needs"
            + " none"),
    AWAITS_ADOPTION(
        Outcome.JOINS_WITHOUT_DISKS,
        "This node formats nothing while it has only another node's disks. To take them over, run"
            + " \"ashlar node adopt OTHER --on SELF\""),
    DISKS_STALE(
        Outcome.REFUSED,
        "Attach the current disks. If they are lost for good, create the file"
            + " \"accept-stale-disks\" in the state directory: replicas then resync from other"
            + " nodes, and a volume without another replica has only the older data"),
    DISKS_OF_OTHER_CLUSTER(
        Outcome.REFUSED,
        "Attach this node's own disks. If these are its own, restore its state directory or move"
            + " this one away; if the metadata store was lost too, run \"ashlar cluster set-id"
            + " OTHER\". Use blank disks only if nothing on these is needed"),
    DISKS_OF_OTHER_NODE(
        Outcome.REFUSED,
        "If this machine is node OTHER, start it under that name. Otherwise attach its own disks."
            + " To take over these instead, move the state directory away, start the daemon, and"
            + " run \"ashlar node adopt OTHER --on SELF\""),
    DISKS_MISSING(
        Outcome.REFUSED,
        "Check that they are attached and mounted. If they are lost for good, delete the file"
            + " \"disks\" in the state directory, and \"disk-orders\" if it exists, to start with"
            + " blank disks or compute-only"),
    DISKS_ABSENT(
        Outcome.JOINS_SUSPECT,
        "First check that its data directory is mounted and its disks are attached, and restart its"
            + " daemon: the data then returns by itself. If the disks are in another machine, adopt"
            + " them there with \"ashlar node adopt SELF --on NODE\""),
    DISKS_REVERTED(
        Outcome.JOINS_SUSPECT,
        "If the machine was restored from an image and its newer disks still exist, start it with"
            + " those"),
    DISKS_RETURNED(Outcome.JOINS_SUSPECT, "Its replicas resync what they have missed"),
    DIRECTORY_REPLACED(Outcome.JOINS_SUSPECT, "Its disks are used as they are"),
    KNOWN_OR_NEW(Outcome.JOINS, "");

    private final Outcome outcome;
    private final String advice;

    Row(Outcome outcome, String advice) {
      this.outcome = outcome;
      this.advice = advice;
    }

    public Outcome outcome() {
      return outcome;
    }

    /** Without a final period. */
    public String advice(NodeId self, String other) {
      return PLACEHOLDER
          .matcher(advice)
          .replaceAll(
              it -> Matcher.quoteReplacement(it.group().equals("SELF") ? self.value() : other));
    }
  }

  private static final Pattern PLACEHOLDER = Pattern.compile("SELF|OTHER");
  private static final Set<Disk> OWN_DATA = EnumSet.of(Disk.CURRENT, Disk.REVERTED, Disk.RETURNED);

  /** The first row that applies. */
  public static Row decide(Facts facts) {
    Set<Disk> disks = facts.disks;
    if (facts.name == Name.ADOPTED) {
      return Row.SUPERSEDED;
    }
    if (facts.directory == Directory.OTHER_CLUSTER) {
      return Row.OTHER_CLUSTER;
    }
    if (facts.name == Name.IN_ADOPTION) {
      return Row.IN_ADOPTION;
    }
    if (facts.name == Name.IN_USE) {
      return Row.NAME_IN_USE;
    }
    if (facts.directory == Directory.OTHER_NODE) {
      return disks.contains(Disk.OTHER_NODE) ? Row.RENAMED : Row.DIRECTORY_OF_OTHER_NODE;
    }
    // Beside a disk that works, any other is left out, and has its own finding.
    if (Collections.disjoint(disks, OWN_DATA)) {
      if (facts.directory == Directory.EMPTY
          && disks.contains(Disk.OTHER_NODE)
          && !disks.contains(Disk.OTHER_CLUSTER)) {
        return Row.AWAITS_ADOPTION;
      }
      if (!disks.contains(Disk.NEW)) {
        Optional<Row> refusal = withoutUsableDisk(disks);
        if (refusal.isPresent()) {
          return refusal.get();
        }
      }
    }
    if (disks.contains(Disk.ABSENT)) {
      return Row.DISKS_ABSENT;
    }
    if (disks.contains(Disk.REVERTED)) {
      return Row.DISKS_REVERTED;
    }
    if (disks.contains(Disk.RETURNED)) {
      return Row.DISKS_RETURNED;
    }
    return facts.directory == Directory.REPLACED ? Row.DIRECTORY_REPLACED : Row.KNOWN_OR_NEW;
  }

  /** Empty for a compute-only node. */
  private static Optional<Row> withoutUsableDisk(Set<Disk> disks) {
    if (disks.contains(Disk.STALE)) {
      return Optional.of(Row.DISKS_STALE);
    }
    if (disks.contains(Disk.OTHER_CLUSTER)) {
      return Optional.of(Row.DISKS_OF_OTHER_CLUSTER);
    }
    if (disks.contains(Disk.OTHER_NODE)) {
      return Optional.of(Row.DISKS_OF_OTHER_NODE);
    }
    return disks.contains(Disk.MISSING) ? Optional.of(Row.DISKS_MISSING) : Optional.empty();
  }
}
