package io.ashlar.node.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.control.v1.CompareAndSetRequest;
import io.ashlar.control.v1.RegisterRequest;
import io.ashlar.control.v1.VolumeView;
import io.ashlar.control.v1.VolumesGrpc;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.ReplicaState;
import io.ashlar.model.Snapshot;
import io.ashlar.model.View;
import io.ashlar.model.VolumeId;
import io.ashlar.node.SmallNode;
import io.ashlar.node.agent.ControllerClient;
import io.ashlar.node.agent.ControllerRecords;
import io.ashlar.node.warmup.StandInController;
import io.ashlar.runtime.VolumeCoordinator;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens a real coordinator. The tests decide when the stall timeout passes. */
final class VolumeWriterTest {
  private static final VolumeId VOLUME = new VolumeId("vol-1");
  private static final int VOLUME_BYTES = 32 << 20;

  @TempDir Path folder;
  private StandInController controllers;
  private ControllerClient controller;
  private SmallNode node;

  private static ManagedChannel channel(String address) {
    return NettyChannelBuilder.forTarget(address).usePlaintext().build();
  }

  @BeforeEach
  void start() throws Exception {
    VolumeView.Builder record =
        VolumeView.newBuilder()
            .setVolumeId(VOLUME.value())
            .setRevision(1)
            .setSizeBytes(VOLUME_BYTES)
            .setFailureMode("soft")
            .setCompression("none");
    record
        .getMembershipBuilder()
        .setLineage(3)
        .setEpoch(1)
        .setGeneration(1)
        .getAttachmentBuilder()
        .setNodeId(SmallNode.ID.value())
        .setBootId(SmallNode.BOOT_ID);
    record
        .getMembershipBuilder()
        .addMembersBuilder()
        .setReplica(1)
        .setNodeId(SmallNode.ID.value())
        .setPool("default")
        .setIncarnation(2)
        .setStateValue(ReplicaState.IN_SYNC.code());
    controllers = new StandInController(Optional.empty(), record.build());
    controller =
        new ControllerClient(
            List.of(controllers.address()),
            VolumeWriterTest::channel,
            RegisterRequest.getDefaultInstance(),
            List::of,
            _ -> {},
            age -> age);
    controller.start();
    node =
        new SmallNode(
            folder, (transport, loop) -> new ControllerRecords(controller, transport, loop));
  }

  @AfterEach
  void stop() {
    controller.close();
    node.close();
    controllers.close();
  }

  private VolumeWriter writer() {
    return new VolumeWriter(node.loop(), node.pool(), node.coordinators(), VOLUME);
  }

  private Optional<VolumeCoordinator> coordinator() {
    return node.coordinators().find(VOLUME);
  }

  private static void fill(VolumeWriter writer, int value) {
    byte[] bytes = new byte[VOLUME_BYTES];
    Arrays.fill(bytes, (byte) value);
    writer.writeSparse(0, ByteBuffer.wrap(bytes));
  }

  private void halfApplyABackup() {
    CompletableFuture<Optional<String>> made = new CompletableFuture<>();
    ReplicaMeta meta =
        ReplicaMeta.created(VOLUME, 1, 2, VOLUME_BYTES, new View(1, List.of(1L), 3, 1));
    node.loop().execute(() -> node.replicas().create(meta, made::complete));
    assertThat(made.join()).isEmpty();
    try (VolumeWriter writer = writer()) {
      writer.open(1, Optional.empty());
      fill(writer, 1);
      CompletableFuture<Optional<Snapshot>> taken = new CompletableFuture<>();
      node.loop().execute(() -> coordinator().orElseThrow().takeSnapshot(1, taken::complete));
      assertThat(taken.join()).isPresent();
      fill(writer, 2);
    }
    VolumeView view = controller.volume(VOLUME.value());
    ManagedChannel channel = channel(controllers.address());
    try {
      CompareAndSetRequest rollBack =
          CompareAndSetRequest.newBuilder()
              .setExpectedRevision(view.getRevision())
              .setMembership(view.getMembership().toBuilder().setRollback(1))
              .build();
      assertThat(VolumesGrpc.newBlockingStub(channel).compareAndSet(rollBack).getSwapped())
          .isTrue();
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void aRollbackMayOutlastAnyNumberOfTimeoutsWhileItAdvances() {
    halfApplyABackup();
    List<Long> positions = new CopyOnWriteArrayList<>();
    AtomicInteger timeouts = new AtomicInteger();
    Executor afterEachStep =
        new Executor() {
          private long seen;

          @Override
          public void execute(Runnable check) {
            node.loop().after(100_000, () -> runIfAdvanced(check));
          }

          private void runIfAdvanced(Runnable check) {
            long now = coordinator().map(it -> it.machine().counters().blocksRolledBack).orElse(0L);
            if (now > seen) {
              seen = now;
              positions.add(coordinator().orElseThrow().machine().counters().rollbackPositionBytes);
              timeouts.incrementAndGet();
              check.run();
            } else {
              execute(check);
            }
          }
        };
    try (VolumeWriter writer = writer()) {
      writer.open(1, Optional.empty(), afterEachStep);
    }
    assertThat(timeouts).hasValueGreaterThan(1);
    assertThat(positions).anyMatch(it -> it > 0).allMatch(it -> it <= VOLUME_BYTES);
    assertThat(controller.volume(VOLUME.value()).getMembership().getRollback()).isZero();
  }

  @Test
  void anOpeningThatDoesNotAdvanceFails() {
    try (VolumeWriter writer = writer()) {
      assertThatThrownBy(() -> writer.open(1, Optional.empty(), node.loop()))
          .hasMessageStartingWith("cannot write to volume vol-1: ");
    }
  }
}
