package io.ashlar.controller.internal.disks;

import io.ashlar.control.v1.NodeDiskReport;
import io.ashlar.control.v1.PoolDisk;
import io.ashlar.controller.nodes.NodeDirectory;
import io.ashlar.controller.nodes.NodeStatus;
import io.ashlar.controller.state.internal.RecordedDisks;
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
 * A live node that sees disks of a pool whose node is unreachable.
 *
 * @param seen how many of the pool's {@code total} disks
 * @param taken it has them open already: the adoption was abandoned, or the store has forgotten it
 * @param occupied it has other disks of that class
 * @param problem why it last refused them, or empty
 */
public record Offer(
    NodeId from,
    NodeId to,
    String pool,
    int seen,
    int total,
    boolean taken,
    boolean occupied,
    String problem) {

  /** Whether it is worth asking the node to check the disks. */
  public boolean isComplete() {
    return taken || (seen == total && !occupied);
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
            .thenComparingInt(Offer::seen);
    Map<String, Offer> byPool = new TreeMap<>();
    for (NodeStatus node : nodes.all()) {
      nodes.disks().lastReport(node.id()).filter(_ -> node.reachable()).stream()
          .flatMap(report -> of(nodes, node.id(), report))
          .forEach(it -> byPool.merge(it.from + " " + it.pool, it, BinaryOperator.maxBy(best)));
    }
    return List.copyOf(byPool.values());
  }

  private static Stream<Offer> of(NodeDirectory nodes, NodeId to, NodeDiskReport report) {
    DiskRegistry registry = nodes.disks();
    List<Long> own =
        report.getDisksList().stream()
            .filter(PoolDisk::hasDurableLsn)
            .map(PoolDisk::getId)
            .toList();
    List<Long> visible = Stream.concat(own.stream(), report.getForeignList().stream()).toList();
    List<Offer> offers = new ArrayList<>();
    for (NodeId from :
        visible.stream().flatMap(it -> registry.owners(it).stream()).distinct().toList()) {
      RecordedDisks recorded = registry.of(from);
      for (String pool : nodes.isReachable(from) ? List.<String>of() : recorded.pools()) {
        List<Long> ids = recorded.in(pool).stream().map(RecordedDisks.Disk::id).toList();
        offers.add(
            new Offer(
                from,
                to,
                pool,
                (int) ids.stream().filter(visible::contains).count(),
                ids.size(),
                ids.stream().anyMatch(own::contains),
                report.getDisksList().stream().anyMatch(it -> it.getPool().equals(pool)),
                ids.contains(report.getProblemDisk()) ? report.getProblem() : ""));
      }
    }
    return offers.stream().filter(it -> it.seen > 0);
  }

  /** The unreachable nodes whose replicas are about to return on another node. */
  public static Set<NodeId> expected(NodeDirectory nodes) {
    Set<NodeId> expected = new HashSet<>(nodes.disks().adoptions().keySet());
    all(nodes).stream().filter(Offer::isViable).forEach(it -> expected.add(it.from));
    return expected;
  }
}
