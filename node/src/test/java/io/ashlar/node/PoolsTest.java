package io.ashlar.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.control.MembershipMapping;
import io.ashlar.control.v1.CreateReplicaReply;
import io.ashlar.control.v1.CreateReplicaRequest;
import io.ashlar.control.v1.DeleteReplicaReply;
import io.ashlar.control.v1.DeleteReplicaRequest;
import io.ashlar.control.v1.ListReplicasReply;
import io.ashlar.control.v1.ListReplicasRequest;
import io.ashlar.control.v1.ReplicaInfo;
import io.ashlar.model.FeatureLevel;
import io.ashlar.model.View;
import io.ashlar.model.VolumeId;
import io.ashlar.net.DataLoop;
import io.ashlar.node.attach.Coordinators;
import io.ashlar.node.disk.NoDeviceException;
import io.ashlar.node.loop.PerLoop;
import io.ashlar.node.pool.DiskChanges.State;
import io.ashlar.node.pool.DiskRouter;
import io.ashlar.node.pool.DiskRouter.Listed;
import io.ashlar.node.pool.NodeDisks;
import io.ashlar.node.rpc.AgentService;
import io.ashlar.protocol.Timing;
import io.ashlar.runtime.NodePorts;
import io.ashlar.runtime.ReplicaHost;
import io.ashlar.store.engine.LogStore;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.ReflectionSupport;
import picocli.CommandLine;

/** A node's pools as the daemon wires them, on sparse files. */
final class PoolsTest {
  private static final VolumeId VOLUME = new VolumeId("vol-1");
  private static final String RULE = "--disk-class=fast:path=.*/nvme.*";

  @TempDir Path folder;
  private String name = "n1";

  private Path file(String name) throws IOException {
    Path file = folder.resolve(name);
    try (RandomAccessFile made = new RandomAccessFile(file.toFile(), "rw")) {
      made.setLength(1L << 30);
    }
    return file;
  }

  private String disk(String name) throws IOException {
    return "--disk=" + file(name);
  }

  /** One start of the daemon. */
  private final class Life implements AutoCloseable {
    final NodeResources node;
    final Pools pools;
    final DiskRouter disks;
    final AgentService agent;

    Life(String... flags) throws Exception {
      NodeOptions options = new NodeOptions();
      List<String> all =
          new ArrayList<>(
              List.of(
                  "--node-id=" + name,
                  "--plain-text",
                  "--data-loops=1",
                  "--map-cache=64M",
                  "--state-dir=" + folder.resolve("state"),
                  "--write-back-memory=" + folder.resolve("memory")));
      all.addAll(List.of(flags));
      new CommandLine(options).parseArgs(all.toArray(String[]::new));
      Files.createDirectories(folder.resolve("state"));
      Files.writeString(folder.resolve("state/feature-level"), FeatureLevel.MINIMUM + "\n");
      node = new NodeResources(options.config());
      try {
        node.stateDir.keepCluster("00000000000000c1");
        PendingDisks.Opened opened = new PendingDisks(node).await(null, "");
        node.loops.confinePools();
        pools = new Pools(node, opened, this::ports);
        pools.awaitAll();
      } catch (IOException refused) {
        node.close();
        throw refused;
      }
      disks = new DiskRouter(pools);
      ReplicaHost first = pools.all().getFirst().replicas();
      agent =
          new AgentService(
              pools.replicas,
              PerLoop.single(new Coordinators(first.ports(), first)),
              (_, _) -> CompletableFuture.completedFuture(null),
              node.clock::nanos);
    }

    private NodePorts ports(NodeResources.Store store) {
      DataLoop loop = store.home().loop();
      return new NodePorts(
          1,
          node.config.node(),
          "boot",
          7,
          node.clock,
          loop,
          node.loops.workersFor(loop),
          node.rng,
          null,
          null,
          store.home().pool(),
          Timing.DEFAULT,
          (_, _) -> {});
    }

    /** "class:state" by file name. */
    Map<String, String> list() throws InterruptedException {
      return disks.list().stream()
          .collect(
              Collectors.toMap(
                  it -> it.disk().path().getFileName().toString(),
                  it -> it.diskClass() + ":" + it.disk().state()));
    }

    long id(String name) throws InterruptedException {
      Listed disk =
          disks.list().stream()
              .filter(it -> it.disk().path().endsWith(name))
              .findFirst()
              .orElseThrow();
      return Long.parseUnsignedLong(disk.disk().id(), 16);
    }

    void create(String diskClass, long replica, View view) {
      CreateReplicaRequest request =
          CreateReplicaRequest.newBuilder()
              .setVolumeId(VOLUME.value())
              .setReplica(replica)
              .setIncarnation(10 + replica)
              .setSizeBytes(1 << 20)
              .setPool(diskClass)
              .setView(MembershipMapping.message(view))
              .build();
      PoolsTest.<CreateReplicaReply>call(reply -> agent.createReplica(request, reply));
    }

    void create(String diskClass, long replica) {
      create(diskClass, replica, new View(1, List.of(replica), 3, 1));
    }

    void delete(long replica) {
      DeleteReplicaRequest request =
          DeleteReplicaRequest.newBuilder()
              .setVolumeId(VOLUME.value())
              .setReplica(replica)
              .setIncarnation(10 + replica)
              .build();
      PoolsTest.<DeleteReplicaReply>call(reply -> agent.deleteReplica(request, reply));
    }

    ListReplicasReply inventory(long since) {
      return call(reply ->
          agent.listReplicas(
              ListReplicasRequest.newBuilder().setChangedSince(since).build(), reply));
    }

    List<String> replicas() {
      return inventory(0).getReplicasList().stream()
          .map(it -> it.getPool() + ":" + it.getReplica())
          .toList();
    }

    @Override
    public void close() {
      pools.close();
      node.close();
    }
  }

  private static <T> T call(Consumer<StreamObserver<T>> method) {
    CompletableFuture<T> reply = new CompletableFuture<>();
    method.accept(
        new StreamObserver<>() {
          @Override
          public void onNext(T value) {
            reply.complete(value);
          }

          @Override
          public void onError(Throwable error) {
            reply.completeExceptionally(error);
          }

          @Override
          public void onCompleted() {}
        });
    return reply.join();
  }

  @Test
  void rulesClassifyOnlyBlankDisksAndEachPoolHasItsOwnLoop() throws Exception {
    try (Life life = new Life(disk("nvme0"))) {
      assertThat(life.node.loops.volumes().all()).containsExactly(life.node.loops.store());
    }
    Map<String, String> expected = Map.of("nvme0", "default:IN_USE", "nvme1", "fast:IN_USE");
    try (Life life = new Life(disk("nvme0"), disk("nvme1"), RULE)) {
      assertThat(life.list()).isEqualTo(expected);
      assertThat(life.pools.all())
          .extracting(RunningPool::loop)
          .doesNotHaveDuplicates()
          .doesNotContain(life.node.loops.volumes().all().getFirst().loop());
    }
    try (Life life = new Life(disk("nvme0"), disk("nvme1"))) {
      assertThat(life.list()).isEqualTo(expected);
    }
  }

  @Test
  void aClassThatHasADiskOpensWithoutItsStateDirectory() throws Exception {
    try (Life life = new Life(disk("nvme0"), RULE)) {
      life.create("fast", 1);
    }
    Files.move(folder.resolve("state"), folder.resolve("lost"));
    try (Life life = new Life(disk("nvme0"))) {
      assertThat(life.replicas()).containsExactly("fast:1");
    }
  }

  @Test
  void disksOfTwoClassesMaySwapNames() throws Exception {
    String[] flags = {disk("sda"), disk("nvme0"), RULE};
    try (Life life = new Life(flags)) {
      life.create("fast", 1);
    }
    Files.move(folder.resolve("sda"), folder.resolve("was-sda"));
    Files.move(folder.resolve("nvme0"), folder.resolve("sda"));
    Files.move(folder.resolve("was-sda"), folder.resolve("nvme0"));
    try (Life life = new Life(flags)) {
      assertThat(life.list()).isEqualTo(Map.of("sda", "fast:IN_USE", "nvme0", "default:IN_USE"));
      assertThat(life.replicas()).containsExactly("fast:1");
    }
  }

  @Test
  void aClassWithoutItsDiskLeavesTheOthersRunningAndReturnsWhole() throws Exception {
    String[] flags = {disk("sda"), disk("nvme0"), RULE};
    try (Life life = new Life(flags)) {
      life.create("fast", 1);
      life.create("default", 2);
    }
    Files.move(
        folder.resolve("nvme0"), Files.createDirectory(folder.resolve("away")).resolve("disk"));
    file("nvme0");
    // Without the rule, the default class must not take the blank disk in its place either.
    try (Life life = new Life(flags[0], flags[1])) {
      assertThat(life.list()).isEqualTo(Map.of("sda", "default:IN_USE", "nvme0", "fast:LEFT_OUT"));
      assertThat(life.replicas()).containsExactly("default:2");
      assertThat(life.pools.all().getLast().disks().isComputeOnly()).isFalse();
      assertThatThrownBy(() -> life.delete(1)).hasMessageContaining("class fast are missing");
      assertThatThrownBy(() -> life.create("fast", 3)).hasMessageContaining("the disk failed");
      assertThatThrownBy(() -> life.disks.add(file("new"), 0, false, Optional.of("fast")))
          .hasMessageContaining("remove them first");
    }
    Files.move(
        folder.resolve("away/disk"), folder.resolve("nvme0"), StandardCopyOption.REPLACE_EXISTING);
    try (Life life = new Life(flags)) {
      assertThat(life.inventory(0).getReplicasList())
          .hasSize(2)
          .allMatch(it -> it.getClean() && !it.getIncomplete());
    }
  }

  /** A success would end the tombstone, and the replica would return without a record. */
  @Test
  void aDeletionIsRefusedForAsLongAsTheOnlyDiskHasFailed() throws Exception {
    String disk = disk("sda");
    try (Life life = new Life(disk)) {
      life.create("default", 1);
      RunningPool pool = life.pools.all().getFirst();
      Method fail = LogStore.class.getDeclaredMethod("fail", String.class);
      pool.await(() ->
          ReflectionSupport.invokeMethod(fail, pool.disks().pool().stores().getFirst(), "EIO"));

      for (int attempt = 0; attempt < 2; attempt++) {
        assertThatThrownBy(() -> life.delete(1)).hasMessageContaining("failed");
      }
    }
    try (Life life = new Life(disk)) {
      assertThat(life.replicas()).containsExactly("default:1");
      life.delete(1);
      assertThat(life.replicas()).isEmpty();
    }
  }

  @Test
  void aLostDiskOfAClassIsRemovedAndReplacedOnline() throws Exception {
    try (Life life = new Life(disk("sda"))) {
      life.disks.add(file("old"), 0, false, Optional.of("bulk"));
      life.create("bulk", 1);
    }
    Files.delete(folder.resolve("old"));
    try (Life life = new Life(disk("sda"))) {
      life.disks.remove(life.id("old"));
      life.disks.add(file("new"), 0, false, Optional.of("bulk"));
      life.create("bulk", 2);
    }
    try (Life life = new Life(disk("sda"))) {
      assertThat(life.list()).isEqualTo(Map.of("sda", "default:IN_USE", "new", "bulk:IN_USE"));
      assertThat(life.replicas()).containsExactly("bulk:2");
    }
  }

  @Test
  void aNodeThatCanOpenNoClassDoesNotStart() throws Exception {
    String[] flags = {disk("nvme0"), RULE};
    new Life(flags).close();
    Files.delete(folder.resolve("nvme0"));

    assertThatThrownBy(() -> new Life(flags))
        .isInstanceOf(NoDeviceException.class)
        .hasMessageContaining("are missing");
  }

  @Test
  void aRenamedMachineIsToldItsNameAndHowToKeepTheNewOne() throws Exception {
    String disk = disk("sda");
    try (Life life = new Life(disk)) {
      life.node.stateDir.keepName(life.node.config.node());
    }
    name = "n2";
    assertThatThrownBy(() -> new Life(disk))
        .hasMessageContainingAll("as node n1 again", "ashlar node adopt n1 --on n2");

    // Earlier releases do not record the name.
    Files.delete(folder.resolve("state/name"));
    assertThatThrownBy(() -> new Life(disk))
        .hasMessageContainingAll("belongs to node n1", "ashlar node adopt n1 --on n2")
        .hasMessageNotContaining("blank disk");
  }

  @Test
  void aDiskChangesItsClassOnlyAfterItWasRemoved() throws Exception {
    String[] flags = {disk("sda"), disk("nvme0"), RULE};
    Path sda = folder.resolve("sda");
    try (Life life = new Life(flags)) {
      life.create("default", 1);
      assertThatThrownBy(() -> life.disks.add(sda, 0, true, Optional.of("bulk")))
          .hasMessageContaining("drain and remove it");
      assertThatThrownBy(() -> life.disks.drain(life.id("sda"), true))
          .hasMessageContaining("in its class");
      assertThatThrownBy(() -> life.disks.remove(life.id("sda")))
          .hasMessageContaining("holds 1 replicas");
      life.delete(1);
      life.disks.remove(life.id("sda"));

      assertThat(life.disks.add(sda, 0, false, Optional.of("bulk")).disk().state())
          .isEqualTo(State.IN_USE);
    }
    try (Life life = new Life(flags)) {
      assertThat(life.list()).isEqualTo(Map.of("sda", "bulk:IN_USE", "nvme0", "fast:IN_USE"));
      assertThat(life.pools.all().getFirst().disks().isComputeOnly()).isTrue();
      assertThat(life.disks.add(file("sdb"), 0, false, Optional.empty()).diskClass())
          .isEqualTo("default");
      assertThat(life.disks.add(file("nvme1"), 0, false, Optional.empty()).diskClass())
          .isEqualTo("fast");
      life.create("default", 2);
    }
    try (Life life = new Life(flags)) {
      assertThat(life.replicas()).containsExactly("default:2");
    }
  }

  @Test
  void twoReplicasOfAVolumeAreToldApart() throws Exception {
    try (Life life = new Life(disk("sda"), disk("nvme0"), RULE)) {
      life.create("fast", 1, new View(5, List.of(1L), 3, 1));
      long before = life.inventory(0).getInventoryVersion();
      life.create("default", 2, new View(5, List.of(1L), 3, 1));

      assertThat(life.inventory(before).getReplicasList())
          .extracting(ReplicaInfo::getPool)
          .containsExactly("default");
      assertThat(life.pools.replicas.current(VOLUME).diskClass())
          .as("beside an empty one")
          .isEqualTo("fast");
      life.delete(2);
      life.create("default", 3, new View(6, List.of(3L), 3, 1));
      assertThat(life.pools.replicas.current(VOLUME).diskClass())
          .as("beside a stale one")
          .isEqualTo("default");
      life.delete(1);
      assertThat(life.replicas()).containsExactly("default:3");
      assertThatThrownBy(() -> life.create("bulk", 4))
          .hasMessageContaining("no disk of class bulk");
    }
  }

  @Test
  void aSlowClassDoesNotHoldBackAFastOne() throws Exception {
    try (Life life = new Life(disk("a"))) {
      NodeDisks disks = life.pools.all().getFirst().disks();
      CompletableFuture<NodeDisks> slow = new CompletableFuture<>();
      OpeningPools pools = new OpeningPools();
      pools.begin("default", slow::get);
      pools.begin("fast", () -> disks);

      assertThat(pools.awaitFirst()).containsOnlyKeys("fast");
      slow.complete(disks);
      assertThat(pools.awaitNext().getKey()).isEqualTo("default");
      assertThat(pools.hasNext()).isFalse();
    }
  }
}
