package io.ashlar.controller.directory.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.NodeId;
import io.ashlar.network.LinkQuality;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ConnectivityTest {
  private long now;
  private final Set<NodeId> silent = new HashSet<>();
  private final Connectivity network = new Connectivity(() -> now, node -> !silent.contains(node));

  private static NodeId node(int number) {
    return new NodeId("n" + number);
  }

  /** Nodes 1 to count probe each other, and the reports settle. */
  private void probe(int count, BiPredicate<Integer, Integer> fails) {
    for (int from = 1; from <= count; from++) {
      int prober = from;
      Map<NodeId, LinkQuality> unreachable =
          IntStream.rangeClosed(1, count)
              .filter(to -> to != prober && fails.test(prober, to))
              .mapToObj(ConnectivityTest::node)
              .collect(Collectors.toMap(it -> it, _ -> LinkQuality.DOWN));
      network.report(
          node(from),
          new Connectivity.Report(
              1, true, unreachable, unreachable.size() < count - 1, "", Set.of(), ""));
    }
    now += Connectivity.SETTLE_TIME.toNanos();
  }

  private List<Integer> cutOff() {
    return IntStream.rangeClosed(1, 5).filter(it -> network.isCutOff(node(it))).boxed().toList();
  }

  @Test
  void aMajoritySinglesOutTheNodeWhoseLinkOrFirewallFails() {
    probe(3, (from, to) -> from == 3 || to == 3);
    assertThat(cutOff()).containsExactly(3);
    probe(3, (_, to) -> to == 3);
    assertThat(cutOff()).containsExactly(3);
    probe(3, (from, _) -> from == 3);
    assertThat(cutOff()).containsExactly(3);
    assertThat(network.cutOffFor(node(3))).isEqualTo(Connectivity.SETTLE_TIME.multipliedBy(2));
    probe(5, (from, to) -> (from > 3) != (to > 3));
    assertThat(cutOff()).containsExactly(4, 5);

    probe(5, (_, _) -> false);
    assertThat(network.cutOffFor(node(4))).isZero();
    assertThat(network.brokenLinks()).isEmpty();
  }

  @Test
  void withoutAMajorityLinksAreBrokenButNoNodeIsCutOff() {
    probe(2, (from, _) -> from == 1);
    assertThat(cutOff()).isEmpty();
    assertThat(network.isBroken(node(1), node(2))).isTrue();
    assertThat(network.isBroken(node(2), node(1))).isFalse();
    probe(4, (from, to) -> (from > 2) != (to > 2));
    assertThat(cutOff()).isEmpty();
    probe(5, (_, _) -> true);
    assertThat(cutOff()).isEmpty();
    assertThat(network.brokenLinks()).hasSize(5);
  }

  @Test
  void aSilentRestartedOrDisklessNodeIsNoFaultOfTheNetwork() {
    silent.add(node(3));
    probe(3, (_, to) -> to == 3);
    assertThat(network.brokenLinks()).isEmpty();

    silent.clear();
    network.report(node(3), new Connectivity.Report(2, true, Map.of(), true, "", Set.of(), ""));
    now += Connectivity.SETTLE_TIME.toNanos() / 2;
    assertThat(network.brokenLinks()).isEmpty();

    network.report(node(3), new Connectivity.Report(2, false, Map.of(), true, "", Set.of(), ""));
    now += Connectivity.SETTLE_TIME.toNanos();
    assertThat(network.brokenLinks()).isEmpty();
  }
}
