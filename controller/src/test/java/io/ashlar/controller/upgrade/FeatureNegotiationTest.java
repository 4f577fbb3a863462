package io.ashlar.controller.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.controller.state.ControllerRecord;
import io.ashlar.controller.state.FeatureRecord;
import io.ashlar.controller.state.NodeRecord;
import io.ashlar.controller.store.ClusterStore;
import io.ashlar.controller.store.ClusterStore.Collection;
import io.ashlar.controller.store.Records;
import io.ashlar.controller.store.embedded.EmbeddedStore;
import io.ashlar.model.FeatureLevel;
import io.ashlar.model.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FeatureNegotiationTest {
  private ClusterStore store;
  private Records<NodeRecord> nodes;
  private Records<ControllerRecord> controllers;
  private FeatureGate gate;
  private long nanos;

  @BeforeEach
  void open(@TempDir Path folder) {
    store = new EmbeddedStore(folder.resolve("db"));
    nodes = new Records<>(store, Collection.NODES, NodeRecord.class);
    controllers = new Records<>(store, Collection.CONTROLLERS, ControllerRecord.class);
    gate = new FeatureGate(store);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void record(String name, long instance) {
    NodeRecord node =
        new NodeRecord(
            new NodeId(name), 1, instance, "", new TreeMap<>(), List.of(), "", "", 0, "");
    nodes.create(name, node);
    nodes.update(name, _ -> node);
  }

  private void register(String name, int level) {
    gate.admit(new NodeId(name), level, level);
    record(name, level);
  }

  private FeatureNegotiation controller(String name, int maxLevel) {
    controllers.create(name, new ControllerRecord(name, "a:1", 1));
    return new FeatureNegotiation(gate, nodes, controllers, Optional.of(name), maxLevel);
  }

  @Test
  void risesWithTheLastNodeAndThenRefusesOlderOnes() {
    FeatureNegotiation only = controller("a", 2);
    only.step();
    register("n1", 2);
    register("n2", 1);
    only.step();
    assertThat(gate.level()).isEqualTo(1);
    assertThat(only.waitingFor()).containsExactly("node n2 runs an older release");

    register("n2", 2);
    only.step();
    assertThat(new FeatureGate(store).level()).isEqualTo(2);
    assertThatThrownBy(() -> register("n2", 1)).hasMessageContaining("upgrade the node");
  }

  @Test
  void aNodeThatRestartedThroughAnotherControllerIsUnknown() {
    register("n1", 2);
    record("n1", 99);
    controller("a", 2).step();
    assertThat(gate.level()).isEqualTo(1);
  }

  @Test
  void oneHoldingControllerHoldsTheCluster() {
    register("n1", 2);
    FeatureNegotiation free = controller("a", 2);
    controller("b", 1).step();
    free.step();
    assertThat(gate.level()).isEqualTo(1);

    controller("b", 2).step();
    assertThat(gate.level()).isEqualTo(2);
  }

  @Test
  void aRolledBackControllerInheritsNoVote() {
    register("n1", 2);
    FeatureNegotiation newer = controller("a", 2);
    controller("b", 2).step();
    controllers.update("b", ControllerRecord::next);
    newer.step();
    assertThat(gate.level()).isEqualTo(1);
  }

  @Test
  void aControllerRefusesAClusterBeyondItsRelease() {
    gate.swap(gate.read(), new FeatureRecord(FeatureLevel.SUPPORTED + 1, List.of()));
    assertThatThrownBy(() -> new FeatureGate(store)).hasMessageContaining("run the newer release");
  }

  private FeatureNegotiation soakingController(String name) {
    controllers.create(name, new ControllerRecord(name, "a:1", 1));
    return new FeatureNegotiation(
        gate, nodes, controllers, Optional.of(name), 3, Duration.ofHours(1), () -> nanos);
  }

  private int levelAfter(int minutes, FeatureNegotiation... running) {
    for (int i = 0; i <= minutes; i++) {
      nanos += i == 0 ? 0 : Duration.ofMinutes(1).toNanos();
      for (FeatureNegotiation each : running) {
        each.step();
      }
    }
    return gate.level();
  }

  @Test
  void theSoakBeginsWithTheLastNodeAndCoversSeveralLevels() {
    register("n1", 3);
    register("n2", 1);
    FeatureNegotiation only = soakingController("a");
    assertThat(levelAfter(120, only)).isEqualTo(1);
    register("n2", 3);
    assertThat(levelAfter(59, only)).isEqualTo(1);
    assertThat(only.waitingFor()).singleElement().asString().contains("soak time", "1 min");
    assertThat(levelAfter(2, only)).isEqualTo(3);
  }

  @Test
  void aNewClusterDoesNotSoakEvenIfItsSecondControllerStartsLate() {
    FeatureNegotiation first = soakingController("a");
    register("n1", 3);
    assertThat(levelAfter(3, first, soakingController("b"))).isEqualTo(3);
  }

  @Test
  void onlyANewClusterAnnouncesTheLevelThatItIsRisingTo() {
    FeatureNegotiation first = soakingController("a");
    register("n1", 3);
    assertThat(gate.pendingInitialLevel()).isEqualTo(3);
    assertThat(levelAfter(3, first)).isEqualTo(3);
    assertThat(gate.pendingInitialLevel()).isZero();

    var _ = controller("upgraded", 7);
    assertThat(gate.pendingInitialLevel()).isZero();
  }

  @Test
  void theSoakBeginsWithTheLastController() {
    register("n1", 3);
    controllers.create("b", new ControllerRecord("b", "b:1", 1)); // too old to vote
    FeatureNegotiation first = soakingController("a");
    assertThat(levelAfter(120, first)).isEqualTo(1);
    FeatureNegotiation second = soakingController("b");
    assertThat(levelAfter(59, first, second)).isEqualTo(1);
    assertThat(levelAfter(3, first, second)).isEqualTo(3);
  }

  @Test
  void anotherNodeReleaseRepeatsTheSoakButARestartDoesNot() {
    register("n1", 2);
    FeatureNegotiation only = soakingController("a");
    assertThat(levelAfter(50, only)).isEqualTo(1);
    register("n1", 3);
    assertThat(levelAfter(50, only)).isEqualTo(1);
    record("n1", 99);
    assertThat(levelAfter(20, only)).isEqualTo(1);
    register("n1", 3);
    assertThat(levelAfter(1, only)).isEqualTo(3);
  }

  @Test
  void theChartNamesTheSupportedLevel() {
    assertThat(Path.of("../deploy/helm/ashlar/Chart.yaml"))
        .content()
        .contains("ashlar.io/supported-feature-level: \"" + FeatureLevel.SUPPORTED + '"');
  }
}
