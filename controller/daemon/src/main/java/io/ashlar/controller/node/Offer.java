package io.ashlar.controller.node;

import io.ashlar.control.v1.NodeDiskReport;
import io.ashlar.control.v1.PoolDisk;
import io.ashlar.controller.directory.NodeDirectory;
import io.ashlar.controller.directory.NodeStatus;
import io.ashlar.controller.directory.disks.DiskRegistry;
import io.ashlar.controller.state.RecordedDisks;
import io.ashlar.controller.state.RecordedDisks.DiskSet;
import io.ashlar.model.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * A live node that sees disks of a pool whose node is unreachable, or has come back without it.
 *
 * @param absent the pool's node has come back without it
 * @param seen how many of the pool's disks
 * @param taken it has them open already: the adoption was abandoned, or the store has forgotten it
 * @param own its own pool of that class
 * @param problem why it last refused them, or empty
 */
public record Offer(
    NodeId from,
    NodeId to,
    DiskSet disks,
    boolean absent,
    int seen,
    boolean taken,
    OwnPool own,
    String problem) {

  /** What the adoption would replace. */
  public enum OwnPool {
    NONE,
    EMPTY,
    HOLDS_REPLICAS
  }

  public String pool() {
    return disks.pool();
  }

  public int total() {
    return disks.disks().size();
  }

  /** Whether it is worth asking the node to check the disks. */
  public boolean isComplete() {
    return taken || (seen == total() && own != OwnPool.HOLDS_REPLICAS);
  }

  /** Only an operator's command removes disks. */
  public boolean replacesPool() {
    return !taken && own == OwnPool.EMPTY;
  }

  public boolean isViable() {
    return isComplete() && problem.isEmpty();
  }

  /** The best offer for each pool, from caches. */
  public static List<Offer> all(NodeDirectory nodes) {
    Comparator<Offer> best =
        Comparator.comparing(Offer::isViable)
            .thenComparing(Offer::taken)
            .thenComparing(Offer::isComplete)
            .thenComparing(it -> !it.replacesPool())
            .thenComparingInt(Offer::seen);
    Map<String, Offer> byPool = new TreeMap<>();
    for (NodeStatus node : nodes.all()) {
      nodes.disks().lastReport(node.id()).filter(_ -> node.reachable()).stream()
          .flatMap(report -> of(nodes, node.id(), report))
          .forEach(it -> byPool.merge(it.key(), it, BinaryOperator.maxBy(best)));
    }
    return List.copyOf(byPool.values());
  }

  private String key() {
    return from + " " + pool() + " " + disks.ids().getFirst();
  }

  private static Stream<Offer> of(NodeDirectory nodes, NodeId to, NodeDiskReport report) {
    DiskRegistry registry = nodes.disks();
    List<Long> open =
        report.getDisksList().stream()
            .filter(PoolDisk::hasDurableLsn)
            .map(PoolDisk::getId)
            .toList();
    List<Long> visible = Stream.concat(open.stream(), report.getForeignList().stream()).toList();
    List<NodeId> owners =
        visible.stream()
            .flatMap(it -> registry.owners(it).stream())
            .filter(it -> !it.equals(to))
            .distinct()
            .toList();
    List<Offer> offers = new ArrayList<>();
    for (NodeId from : owners) {
      RecordedDisks recorded = registry.of(from);
      List<DiskSet> pools = new ArrayList<>(recorded.absentPools());
      if (!nodes.isReachable(from)) {
        pools.addAll(recorded.presentPools());
      }
      for (DiskSet pool : pools) {
        List<Long> ids = pool.ids();
        offers.add(
            new Offer(
                from,
                to,
                pool,
                recorded.absent().contains(pool),
                (int) ids.stream().filter(visible::contains).count(),
                ids.stream().anyMatch(open::contains),
                ownPool(nodes, to, report, pool.pool()),
                ids.contains(report.getProblemDisk()) ? report.getProblem() : ""));
      }
    }
    return offers.stream().filter(it -> it.seen > 0);
  }

  private static OwnPool ownPool(
      NodeDirectory nodes, NodeId node, NodeDiskReport report, String pool) {
    if (report.getDisksList().stream().noneMatch(it -> it.getPool().equals(pool))) {
      return OwnPool.NONE;
    }
    return nodes.observations().on(node.value()).stream()
            .anyMatch(it -> it.diskClass().equals(pool))
        ? OwnPool.HOLDS_REPLICAS
        : OwnPool.EMPTY;
  }

  /** The nodes whose replicas are about to return on another node. */
  public static Set<NodeId> expected(NodeDirectory nodes) {
    Set<NodeId> expected = new HashSet<>(nodes.disks().adoptions().keySet());
    all(nodes).stream().filter(Offer::isViable).forEach(it -> expected.add(it.from));
    return expected;
  }
}
