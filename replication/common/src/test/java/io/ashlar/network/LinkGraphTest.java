package io.ashlar.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class LinkGraphTest {
  private static final List<LinkQuality> FAULTS =
      List.of(
          LinkQuality.DOWN,
          new LinkQuality(true, 0.03, 90, List.of(), 1500, false),
          new LinkQuality(true, 0, 90, List.of(1, 9, 20), 1500, false),
          new LinkQuality(true, 0, 90, List.of(), 9000, true));
  private final Random random = new Random(1);

  private static NodeId node(int number) {
    return new NodeId("n" + number);
  }

  private Set<NodeId> culprits(int count, BiPredicate<Integer, Integer> faulty) {
    Map<NodeId, Map<NodeId, LinkQuality>> reports = new HashMap<>();
    for (int from = 0; from < count; from++) {
      reports.put(node(from), new HashMap<>());
      for (int to = 0; to < count; to++) {
        if (from != to && faulty.test(from, to)) {
          reports.get(node(from)).put(node(to), FAULTS.get(random.nextInt(FAULTS.size())));
        }
      }
    }
    return new LinkGraph(reports.keySet(), reports.keySet(), reports).culprits();
  }

  @Test
  void faultsOfOneNodeBlameItOrNoNode() {
    for (int run = 0; run < 300; run++) {
      int count = random.nextInt(3, 12);
      assertThat(culprits(count, (from, to) -> from * to == 0 && random.nextBoolean()))
          .isSubsetOf(node(0));
      assertThat(culprits(count, (_, to) -> to == 0)).containsExactly(node(0));
      assertThat(culprits(count, (from, to) -> from + to == 1)).isEmpty();
      assertThat(culprits(count, (_, _) -> true)).isEmpty();
    }
  }

  @Test
  void threeOutagesAreFlappingUntilTheLinkIsSteadyButRestartsAreNot() {
    for (ProbeResult.Kind failure : List.of(ProbeResult.Kind.TIMED_OUT, ProbeResult.Kind.REFUSED)) {
      LinkHistory history = new LinkHistory();
      for (int outage = 0; outage < 3; outage++) {
        assertThat(history.quality(0).isFaulty()).isFalse();
        Stream.of(failure, failure, ProbeResult.Kind.PASSED)
            .forEach(it -> history.add(ProbeResult.of(it), 0));
      }
      assertThat(history.quality(0).isFlapping()).isEqualTo(failure == ProbeResult.Kind.TIMED_OUT);
      assertThat(history.quality(Duration.ofMinutes(1).toNanos()).isFaulty()).isFalse();
    }
  }
}
