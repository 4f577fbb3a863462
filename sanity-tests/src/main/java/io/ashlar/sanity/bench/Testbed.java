package io.ashlar.sanity.bench;

import io.ashlar.csi.v1.CapacityRange;
import io.ashlar.csi.v1.CreateVolumeRequest;
import io.ashlar.csi.v1.Topology;
import io.ashlar.csi.v1.TopologyRequirement;
import io.ashlar.sanity.bench.Subject.Product;
import io.ashlar.sanity.cluster.Commands;
import io.ashlar.sanity.cluster.Copies;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.cluster.DevCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The clusters, volumes and servers of the pod benchmark, each started on first use. */
final class Testbed implements AutoCloseable {
  /** Runs the clients and has a replica of every volume. */
  static final String CLIENT = "node1";

  static final long SETUP_SECONDS = 900;
  private static final List<String> OTHERS = List.of("node2", "node3");
  private static final long DATABASE_BYTES = 1L << 30;

  private final Path top;
  private final Path folder;
  private final long sizeBytes;
  private final long diskBytes;
  private final long largeDiskBytes;
  private final boolean precondition;
  private final String releaseCommit;
  private final Peers peers;
  private final Map<String, DevCluster> clusters = new HashMap<>();
  private final Map<String, Target> targets = new HashMap<>();
  private final Map<Subject, LargeTrials> large = new EnumMap<>(Subject.class);
  private final Map<Subject, Pgbench> databases = new EnumMap<>(Subject.class);

  /**
   * @param precondition whether to overwrite the nodes' disks first; see {@link Bench#fill(int)}
   */
  Testbed(
      Path top,
      Path folder,
      long sizeBytes,
      boolean precondition,
      String releaseCommit,
      List<Cell> cells)
      throws IOException {
    this.largeDiskBytes = LargeTrials.diskBytes(sizeBytes, cells);
    this.releaseCommit = releaseCommit;
    this.top = top;
    this.folder = folder;
    this.sizeBytes = sizeBytes;
    this.diskBytes = DATABASE_BYTES + 8 * sizeBytes;
    this.precondition = precondition;
    this.peers = new Peers(folder.resolve("peers"), sizeBytes);
  }

  long sizeBytes() {
    return sizeBytes;
  }

  /** The release has its own cluster. Other systems use the network of this tree's. */
  DevCluster cluster(Subject subject) throws IOException, InterruptedException {
    boolean release = subject.product == Product.RELEASE;
    String name = release ? "release" : "ashlar";
    if (!clusters.containsKey(name)) {
      clusters.put(name, up(name, 3, diskBytes, subject));
      if (precondition) {
        Target everywhere = target(release ? Subject.RELEASE_3 : Subject.ASHLAR_3);
        new Bench(List.of(everywhere), sizeBytes).fill((int) (diskBytes / sizeBytes));
      }
    }
    return clusters.get(name);
  }

  private DevCluster up(String name, int nodes, long bytes, Subject subject)
      throws IOException, InterruptedException {
    String disk = (bytes >> 20) + "M";
    String tree = tree(subject).toString();
    return DevCluster.up(
        top,
        folder.resolve(name),
        nodes,
        "--tls",
        "--mtu",
        "1500",
        "--disk-size",
        disk,
        "--tree",
        tree);
  }

  /** The built source tree that runs the subject's daemons. */
  Path tree(Subject subject) throws IOException, InterruptedException {
    return subject.product == Product.RELEASE
        ? Path.of(script("release", releaseCommit).lines().toList().getLast())
        : top;
  }

  LargeTrials large(Subject subject) {
    return large.computeIfAbsent(subject, _ -> new LargeTrials(this, subject));
  }

  DevCluster largeCluster(Subject subject) throws IOException, InterruptedException {
    String name = subject + "-large";
    if (!clusters.containsKey(name)) {
      clusters.put(name, up(name, 1, largeDiskBytes, subject));
      clusters.get(name).upgrade(CLIENT, tree(subject), "--map-cache", LargeTrials.MAP_CACHE);
    }
    return clusters.get(name);
  }

  /** On the file system of the nodes' disks. */
  Path file(String name) {
    return folder.resolve(name);
  }

  Target target(Subject subject) throws IOException, InterruptedException {
    return filled(subject, subject.toString());
  }

  /** A second file or volume on the same node and disk. */
  Target neighbour(Subject subject) throws IOException, InterruptedException {
    return filled(subject, subject + "-neighbour");
  }

  private Target filled(Subject subject, String name) throws IOException, InterruptedException {
    DevCluster cluster = cluster(subject);
    if (!targets.containsKey(name)) {
      Target target =
          switch (subject.product) {
            case RAW -> Target.file(name, folder.resolve(name).toString());
            case ASHLAR, RELEASE ->
                Target.device(
                    name,
                    cluster.execCommand(CLIENT, List.of()),
                    volume(subject, name, sizeBytes, CsiVolume.BLOCK).toString(),
                    cluster.daemons());
            case QEMU -> peers.quorumAcross(cluster, CLIENT, OTHERS);
            case CEPH -> ceph(cluster);
          };
      new Bench(List.of(target), sizeBytes).fill();
      targets.put(name, target);
    }
    return targets.get(name);
  }

  /** A path on a new file system; for the raw subject, on the host's. */
  Target fileOnExt4(Subject subject) throws IOException, InterruptedException {
    String name = subject + "-files";
    DevCluster cluster = cluster(subject);
    return subject.isVolume()
        ? Target.device(
            name,
            cluster.execCommand(CLIENT, List.of()),
            volume(subject, name, 2 * sizeBytes, CsiVolume.EXT4).resolve("file").toString(),
            cluster.daemons())
        : Target.file(name, folder.resolve(name).toString());
  }

  /** Delays every frame to and from the nodes other than the client's; 0 ends that. */
  void delay(int milliseconds) throws IOException, InterruptedException {
    for (String name : List.of("ashlar", "release")) {
      for (String node : clusters.containsKey(name) ? OTHERS : List.<String>of()) {
        clusters.get(name).act("heal", node);
        if (milliseconds > 0) {
          clusters.get(name).act("delay", node, Integer.toString(milliseconds));
        }
      }
    }
  }

  Pgbench database(Subject subject) throws IOException, InterruptedException {
    Path root = folder.resolve("postgres");
    if (databases.isEmpty()) {
      var _ = script("bench-postgres", "unpack", root.toString());
    }
    if (!databases.containsKey(subject)) {
      String name = subject + "-database";
      Path data =
          subject.isVolume()
              ? volume(subject, name, DATABASE_BYTES, CsiVolume.EXT4)
              : folder.resolve(name);
      List<String> script =
          cluster(subject).execCommand(CLIENT, List.of(top + "/deploy/dev/lib/bench-postgres"));
      Pgbench database = new Pgbench(script, root, name);
      database.start(data, sizeBytes);
      databases.put(subject, database);
    }
    return databases.get(subject);
  }

  /** Provisions a volume as for a pod on the client node, and returns the pod's path. */
  private Path volume(Subject subject, String name, long bytes, String use)
      throws IOException, InterruptedException {
    return volume(cluster(subject), name, bytes, subject.replicas, use).target(CLIENT);
  }

  static CsiVolume volume(DevCluster cluster, String name, long bytes, int replicas, String use)
      throws IOException, InterruptedException {
    Topology client = Topology.newBuilder().putSegments("topology.ashlar.io/node", CLIENT).build();
    CsiVolume volume =
        CsiVolume.create(
            cluster,
            CreateVolumeRequest.newBuilder()
                .setName(name)
                .setCapacityRange(CapacityRange.newBuilder().setRequiredBytes(bytes))
                .addVolumeCapabilities(CsiVolume.capability(use))
                .putParameters("ashlar.io/replicas", Integer.toString(replicas - 1))
                .setAccessibilityRequirements(
                    TopologyRequirement.newBuilder().addPreferred(client)));
    String node = new Copies(cluster, volume.id()).holder(List.of(CLIENT));
    volume.attach(node);
    volume.mount(node);
    return volume;
  }

  private Target ceph(DevCluster cluster) throws IOException, InterruptedException {
    Path home = cluster.folder("ceph");
    var _ = script("bench-ceph", home.getParent().toString(), Long.toString(sizeBytes >> 20));
    List<Long> daemons = new ArrayList<>();
    for (String node : Stream.concat(Stream.of(CLIENT), OTHERS.stream()).toList()) {
      String member = Long.toString(cluster.daemon(node));
      Commands.run(SETUP_SECONDS, List.of("pgrep", "--ns", member, "--nslist", "pid", "^ceph-"))
          .lines()
          .map(Long::valueOf)
          .forEach(daemons::add);
    }
    return new Target(
        "ceph",
        cluster.execCommand(CLIENT, List.of("env", "CEPH_CONF=" + home.resolve("ceph.conf"))),
        List.of("--ioengine=rbd", "--pool=rbd", "--rbdname=bench"),
        daemons);
  }

  private String script(String name, String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(top + "/deploy/dev/lib/" + name));
    command.addAll(List.of(arguments));
    return Commands.run(SETUP_SECONDS, command);
  }

  void keepLogs(Path to) throws IOException, InterruptedException {
    for (Map.Entry<String, DevCluster> cluster : clusters.entrySet()) {
      cluster.getValue().keepLogs(to.resolve(cluster.getKey()));
    }
  }

  @Override
  public void close() throws IOException {
    peers.close();
    for (DevCluster cluster : clusters.values()) {
      cluster.close();
    }
  }
}
