package io.ashlar.controller.attachment.share;

import static io.ashlar.controller.replica.CopyBench.KEY;
import static io.ashlar.controller.replica.CopyBench.VOLUME;
import static io.ashlar.controller.replica.CopyBench.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.v1.ShareReport;
import io.ashlar.control.v1.ShareReport.State;
import io.ashlar.controller.attachment.failover.Fencer;
import io.ashlar.controller.attachment.failover.NodeLoss;
import io.ashlar.controller.attachment.failover.PodFailover;
import io.ashlar.controller.directory.AgentException;
import io.ashlar.controller.platform.orchestrator.Workload;
import io.ashlar.controller.replica.CopyBench;
import io.ashlar.controller.replica.drain.DrainProtection;
import io.ashlar.controller.state.Publication;
import io.ashlar.controller.state.Share;
import io.ashlar.controller.state.VolumeUse;
import io.ashlar.model.FailureMode;
import io.ashlar.model.NodeId;
import io.ashlar.model.ReplicaState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replicas on n1 and n2; clients on n1 and n3. */
final class ShareReconcilerTest {
  private static final VolumeUse USE = new VolumeUse(false, "ext4", "MULTI_NODE_MULTI_WRITER");

  private CopyBench bench;
  private ShareReconciler reconciler;
  private boolean gatewayResponds;

  @BeforeEach
  void serve(@TempDir Path folder) {
    bench = new CopyBench(folder);
    bench.hear(1, 2, 3);
    bench.uses = List.of(USE);
    bench.create(FailureMode.SOFT);
    bench.change(it ->
        it.withShare(
            Share.UNUSED
                .with(new Publication(node(1), USE, false))
                .with(new Publication(node(3), USE, false))));
    reconciler =
        new ShareReconciler(
            bench.cluster,
            new ServerLoss(bench.cluster, _ -> gatewayResponds),
            _ -> Map.of(),
            bench.kube.events(),
            () -> bench.now);
    report(State.SERVING);
    run(2, 1, 2, 3);
    assertThat(server()).contains(node(1));
    bench.attach(1); // opens its coordinator
  }

  @AfterEach
  void close() {
    bench.close();
  }

  private void report(State state) {
    bench.shareReport = ShareReport.newBuilder().setState(state).setGatewayAddress("g:1").build();
  }

  private Optional<NodeId> server() {
    return ShareAccess.server(bench.volume().value());
  }

  private void run(int seconds, int... alive) {
    for (int second = 0; second < seconds; second++) {
      bench.pass(Duration.ofSeconds(1));
      bench.hear(alive);
      reconciler.active().forEach(reconciler::step);
      new Fencer(bench.cluster, () -> bench.now, _ -> {}).step(KEY);
    }
  }

  @Test
  void failoverNeedsALostLeaseAndASilentGateway() {
    run(15, 2, 3);
    bench.leasesExpired = true;
    gatewayResponds = true;
    run(15, 2, 3);
    assertThat(server()).contains(node(1));
    gatewayResponds = false;
    run(2, 2, 3);
    assertThat(server()).contains(node(2));
  }

  @Test
  void noServerStartsBeforeTheFenceHolds() {
    bench.leasesExpired = true;
    bench.trouble = AgentException.Kind.UNREACHABLE;
    run(20, 2, 3);
    assertThat(server()).isEmpty();
    bench.trouble = null;
    run(2, 2, 3);
    assertThat(server()).contains(node(2));
  }

  @Test
  void theServerStaysWithTheLastInSyncReplica() {
    bench.setState(2, ReplicaState.OUTDATED);
    bench.leasesExpired = true;
    run(20, 2, 3);
    assertThat(server()).contains(node(1));
  }

  @Test
  void aDrainWaitsUntilTheServerHasStopped() {
    DrainProtection protection =
        new DrainProtection(
            bench.cluster, bench.kube, bench.kube, bench.kube.events(), () -> bench.now);
    protection.step();
    bench.kube.cordoned.add(node(1));
    run(5, 1, 2, 3);
    protection.step();
    assertThat(bench.kube.guards).contains(node(1));
    report(State.STOPPED);
    run(2, 1, 2, 3);
    protection.step();
    assertThat(server()).contains(node(2));
    assertThat(bench.kube.guards).containsOnly(node(2));
  }

  @Test
  void aServerThatKeepsFailingMovesEvenIfItDoesNotStop() {
    report(State.FAILED);
    run(130, 1, 2, 3);
    assertThat(bench.kube.reasons())
        .containsExactly("NfsServerStarted", "NfsServerFailed", "NfsServerMoving");
    assertThat(server()).contains(node(2));
  }

  @Test
  void aClientPodIsDeletedOnlyOnceTheServerHasDisconnectedItsNode() {
    bench.leasesExpired = true;
    run(20, 2, 3);
    bench.kube.pods.add(
        new Workload(
            "ns", "web", "web", Set.of(VOLUME), true, false, Workload.Fencing.DEFAULT, false));
    PodFailover failover =
        new PodFailover(
            bench.cluster, bench.kube, bench.kube, bench.kube.events(), () -> bench.now);
    failover.step(Map.of(node(1), NodeLoss.NOT_READY));
    assertThat(Share.of(bench.volume().value()).nodeNames()).containsExactly("n3");
    assertThat(bench.kube.actions).isEmpty();
    bench.shareReport = bench.shareReport.toBuilder().setClientsEnforced(true).build();
    failover.step(Map.of(node(1), NodeLoss.NOT_READY));
    assertThat(bench.kube.actions).contains("delete web");
    assertThat(server()).contains(node(2));
  }
}
