package io.ashlar.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.env.Link;
import io.ashlar.model.CoordinatorRef;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.View;
import io.ashlar.protocol.ReplicaSession;
import io.ashlar.protocol.machine.ReplicaMachine;
import io.ashlar.wire.FlushNotice;
import io.ashlar.wire.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A volume may grow while a copy of it is being made. */
final class ReplicaSizeTest {
  private static final long SIZE_BYTES = 1L << 20;

  /**
   * The controller has given up waiting for the copy, which is still being made; nobody can tell it
   * the new size then, so it hears of that when it is asked for again.
   */
  @Test
  void aCopyThatIsAskedForAgainHasTheNewSize() {
    SimCluster cluster = new SimCluster(1, false);
    SimNode node = cluster.nodes().getFirst();
    node.start();
    boolean[] told = new boolean[1];
    node.replicas().create(meta(SIZE_BYTES), error -> {});
    node.replicas().resize(SimCluster.VOLUME, 2 * SIZE_BYTES, error -> told[0] = error.isEmpty());
    node.replicas().create(meta(2 * SIZE_BYTES), error -> assertThat(error).isEmpty());
    cluster.events().runUntil(cluster.events().now() + SimCluster.SECOND);
    assertThat(told[0]).isTrue();
    assertThat(node.replicas().replica(SimCluster.VOLUME).orElseThrow().meta().sizeBytes())
        .isEqualTo(2 * SIZE_BYTES);
  }

  /** Else an order about the volume that comes later, its deletion too, would never be its turn. */
  @Test
  void aCopyThatIsAskedForAgainWhenNoDiskWorksIsRefused() {
    SimCluster cluster = new SimCluster(1, false);
    SimNode node = cluster.nodes().getFirst();
    node.start();
    node.replicas().create(meta(SIZE_BYTES), error -> assertThat(error).isEmpty());
    cluster.events().runUntil(cluster.events().now() + SimCluster.SECOND);
    node.disks().breakAll();
    List<Optional<String>> answers = new ArrayList<>();
    node.replicas().create(meta(2 * SIZE_BYTES), answers::add);
    node.replicas().delete(SimCluster.VOLUME, 1, answers::add);
    cluster.events().runUntil(cluster.events().now() + 10 * SimCluster.SECOND);
    assertThat(answers).hasSize(2);
    assertThat(answers.getFirst()).isPresent();
  }

  /** Whoever has given up waiting for a slow disk asks again, and counts on what it hears. */
  @Test
  void aSizeThatIsToldAgainIsDurableWhenThatIsAnswered() {
    SimCluster cluster = new SimCluster(1, false);
    SimNode node = cluster.nodes().getFirst();
    node.start();
    node.replicas().create(meta(SIZE_BYTES), error -> assertThat(error).isEmpty());
    cluster.events().runUntil(cluster.events().now() + SimCluster.SECOND);
    List<Long> sizes = new ArrayList<>();
    Consumer<Optional<String>> told =
        error -> sizes.add(node.engine().replica(SimCluster.VOLUME).get().meta().sizeBytes());
    node.replicas().resize(SimCluster.VOLUME, 2 * SIZE_BYTES, told);
    node.replicas().resize(SimCluster.VOLUME, 2 * SIZE_BYTES, told);
    cluster.events().runUntil(cluster.events().now() + SimCluster.SECOND);
    assertThat(sizes).containsExactly(2 * SIZE_BYTES, 2 * SIZE_BYTES);
  }

  @Test
  void aReplicaThatMissedAnExpansionGrowsWhenACoordinatorConnects() {
    SimCluster cluster = new SimCluster(1, false);
    SimNode node = cluster.nodes().getFirst();
    node.start();
    node.replicas().create(meta(SIZE_BYTES), error -> assertThat(error).isEmpty());
    cluster.events().runUntil(cluster.events().now() + SimCluster.SECOND);
    ReplicaMachine replica = node.replicas().replica(SimCluster.VOLUME).orElseThrow();
    Link<Message> link =
        new Link<>() {
          @Override
          public void send(Message message) {}

          @Override
          public void close() {}
        };
    CoordinatorRef from = new CoordinatorRef(node.id(), 1, 1);
    ReplicaSession session =
        replica
            .accept(
                link,
                new Message.Hello(1, SimCluster.CLUSTER_ID, SimCluster.VOLUME, 1, 1, from, 1, 0))
            .orElseThrow();

    replica.received(session, new FlushNotice(2, 2, 0, 2 * SIZE_BYTES), 0);
    cluster.events().runUntil(cluster.events().now() + SimCluster.SECOND);

    assertThat(replica.meta().sizeBytes()).isEqualTo(2 * SIZE_BYTES);
  }

  private static ReplicaMeta meta(long sizeBytes) {
    return ReplicaMeta.created(SimCluster.VOLUME, 1, 1, sizeBytes, new View(1, List.of(1L), 77, 0));
  }
}
