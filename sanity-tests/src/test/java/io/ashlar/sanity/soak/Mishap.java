package io.ashlar.sanity.soak;

import io.ashlar.sanity.cluster.DevCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a node and the metadata store come back as. Parts that are not listed stay current.
 *
 * @param partner exchanges the swapped parts with the node, or else shares their fate
 * @param twice the partner's parts are reverted and removed like the node's
 */
public record Mishap(String node, String partner, boolean twice, Map<Part, Change> changes) {
  public static final String CONTROLLER = "controller";

  /** What makes a node the one that the cluster knows. */
  public enum Part {
    NAME(Change.RENAMED, Change.SWAPPED),
    STATE(Change.REVERTED, Change.REMOVED, Change.SWAPPED),
    DISKS(Change.REVERTED, Change.REMOVED, Change.SWAPPED),
    STORE(Change.REVERTED, Change.REMOVED);

    @SuppressWarnings("ImmutableEnumChecker")
    private final List<Change> possible;

    Part(Change... possible) {
      this.possible = List.of(possible);
    }

    /** As deploy/dev/cluster calls it. The store is in the controller's state directory. */
    private String argument() {
      return this == STORE ? "state" : name().toLowerCase(Locale.ROOT);
    }
  }

  /** The names are those of ASHLAR_FAULTS. */
  public enum Change {
    REVERTED,
    REMOVED,
    RENAMED,
    SWAPPED
  }

  /** Any non-empty subset of the parts. Most often it has the disks, and they are reverted. */
  public static Mishap draw(Random random, List<String> nodes, Set<Change> allowed) {
    Map<Part, Change> changes = new EnumMap<>(Part.class);
    while (changes.isEmpty()) {
      Change usual = random.nextBoolean() ? Change.REVERTED : Change.REMOVED;
      for (Part part : Part.values()) {
        Change change = part.possible.get(random.nextInt(part.possible.size()));
        if (part.possible.contains(usual) && random.nextBoolean()) {
          change = usual; // a whole machine is restored or reinstalled
        }
        boolean chosen = random.nextInt(4) <= (part == Part.STATE || part == Part.DISKS ? 2 : 0);
        if (chosen && allowed.contains(change)) {
          changes.put(part, change);
        }
      }
    }
    List<String> shuffled = new ArrayList<>(nodes);
    Collections.shuffle(shuffled, random);
    return new Mishap(shuffled.get(0), shuffled.get(1), random.nextInt(6) == 0, changes);
  }

  /** The machines that have to be off for it. */
  public Set<String> machines() {
    Set<String> machines = new TreeSet<>();
    changes.keySet().forEach(part -> machines.addAll(machinesOf(part)));
    return machines;
  }

  /** The machines on which that part is changed in that way. */
  public List<String> machinesWith(Part part, Change change) {
    return changes.get(part) == change ? machinesOf(part) : List.of();
  }

  private List<String> machinesOf(Part part) {
    if (part == Part.STORE) {
      return List.of(CONTROLLER);
    }
    return twice || changes.get(part) == Change.SWAPPED ? List.of(node, partner) : List.of(node);
  }

  /** Whether the originals exist in any case, under another name or in another machine. */
  public boolean misplaces() {
    return changes.containsValue(Change.RENAMED) || changes.containsValue(Change.SWAPPED);
  }

  /** The image that a machine is reverted to. */
  public static String earlierImage(String machine) {
    return machine + "-earlier";
  }

  /** Its machines are off. */
  public void apply(DevCluster cluster) throws IOException, InterruptedException {
    for (String machine : machines()) {
      cluster.act("image", machine, machine + "-original");
    }
    for (Part part : changes.keySet()) {
      for (String machine : machinesOf(part)) {
        switch (changes.get(part)) {
          case REVERTED -> cluster.act("revert", machine, earlierImage(machine), part.argument());
          case REMOVED -> cluster.act("wipe", machine, part.argument());
          case RENAMED -> cluster.act("rename", machine, machine + "-renamed");
          case SWAPPED -> take(cluster, machine, part, "-original");
        }
      }
    }
  }

  /**
   * Gives the nodes, which are off, their own names and parts again. Swapped parts keep what was
   * written to them meanwhile. The store stays as it is.
   */
  public void undo(DevCluster cluster) throws IOException, InterruptedException {
    if (changes.containsValue(Change.SWAPPED)) {
      cluster.act("image", node, node + "-swapped");
      cluster.act("image", partner, partner + "-swapped");
    }
    for (Part part : changes.keySet()) {
      for (String machine : machinesOf(part)) {
        if (part == Part.NAME) {
          cluster.act("rename", machine, machine);
        } else if (changes.get(part) == Change.SWAPPED) {
          take(cluster, machine, part, "-swapped");
        } else if (part != Part.STORE) {
          cluster.act("revert", machine, machine + "-original", part.argument());
        }
      }
    }
  }

  private void take(DevCluster cluster, String machine, Part part, String imageSuffix)
      throws IOException, InterruptedException {
    String other = machine.equals(node) ? partner : node;
    if (part == Part.NAME) {
      cluster.act("rename", machine, other);
    } else {
      cluster.act("revert", machine, other + imageSuffix, part.argument());
    }
  }

  @Override
  public String toString() {
    List<String> parts = new ArrayList<>();
    changes.forEach((part, change) -> parts.add(part + " " + change + " on " + machinesOf(part)));
    return String.join(", ", parts);
  }
}
