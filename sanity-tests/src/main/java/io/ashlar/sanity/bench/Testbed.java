package io.ashlar.sanity.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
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
import java.nio.file.Files;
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
  static final String UNTHROTTLED = "nvme";
  private static final List<String> OTHERS = List.of("node2", "node3");
  private static final long DATABASE_BYTES = 1L << 30;

  private final Path top;
  private final Path folder;
  private final long sizeBytes;
  private final long diskBytes;
  private final long largeDiskBytes;
  private final boolean precondition;
  private final String releaseCommit;
  private final String diskProfile;
  private final Map<Subject, CostTrials> costs = new EnumMap<>(Subject.class);
  private final Map<Subject, AgedTrials> aged = new EnumMap<>(Subject.class);
  private final Map<Subject, LinkTrials> links = new EnumMap<>(Subject.class);
  private final Peers peers;
  private final Map<String, DevCluster> clusters = new HashMap<>();
  private final Map<String, Target> targets = new HashMap<>();
  private final Map<Subject, LargeTrials> large = new EnumMap<>(Subject.class);
  private final Map<Subject, Pgbench> databases = new EnumMap<>(Subject.class);
  private final Map<Subject, NeighbourTrials> neighbours = new EnumMap<>(Subject.class);
  private final Map<Subject, GapTrials> gaps = new EnumMap<>(Subject.class);
  private int interleaved = 1;
  private int gapVolumes = 1;

  /**
   * @param precondition whether to overwrite the nodes' disks first; see {@link Bench#fill(int)}
   */
  Testbed(
      Path top,
      Path folder,
      long sizeBytes,
      boolean precondition,
      String releaseCommit,
      String diskProfile,
      List<Cell> cells)
      throws IOException {
    this.largeDiskBytes = LargeTrials.diskBytes(sizeBytes, cells);
    this.releaseCommit = releaseCommit;
    this.top = top;
    this.folder = folder;
    this.sizeBytes = sizeBytes;
    this.diskBytes = DATABASE_BYTES + 13 * sizeBytes;
    this.diskProfile = diskProfile;
    this.precondition = precondition && diskProfile.equals(UNTHROTTLED);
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

  /** A cluster for cells that need other nodes or disks. */
  DevCluster ownCluster(Subject subject, String purpose, int nodes, long bytes, String... options)
      throws IOException, InterruptedException {
    String name = subject + "-" + purpose;
    if (!clusters.containsKey(name)) {
      clusters.put(name, up(name, nodes, bytes, subject, options));
    }
    return clusters.get(name);
  }

  private DevCluster up(String name, int nodes, long bytes, Subject subject, String... more)
      throws IOException, InterruptedException {
    List<String> options =
        new ArrayList<>(List.of("--tls", "--mtu", "1500", "--disk-size", (bytes >> 20) + "M"));
    options.addAll(List.of("--tree", tree(subject).toString(), "--disk-profile", diskProfile));
    options.addAll(List.of(more));
    DevCluster cluster =
        DevCluster.up(top, folder.resolve(name), nodes, options.toArray(String[]::new));
    awaitFeatureLevel(cluster);
    return cluster;
  }

  /**
   * A released cluster's level rises for some seconds, and an early volume would not spread reads.
   */
  private static void awaitFeatureLevel(DevCluster cluster)
      throws IOException, InterruptedException {
    String socket = cluster.apiSocket().toString();
    String url = "http://localhost/api/v1/cluster";
    List<String> request =
        List.of("curl", "-s", "-w", "%{http_code}", "--unix-socket", socket, url);
    for (int seconds = 0; seconds < SETUP_SECONDS; seconds++) {
      String response = Commands.run(SETUP_SECONDS, request).strip();

      if (response.endsWith("200")) {
        JsonNode status = new ObjectMapper().readTree(response);
        if (status.required("featureLevel").equals(status.required("supportedFeatureLevel"))) {
          return;
        }
      }
      Thread.sleep(1_000);
    }
    throw new IOException("the cluster's feature level does not rise");
  }

  /** So many volumes are written in turn with each aged one, including itself. */
  Testbed interleaving(int volumes) {
    interleaved = volumes;
    return this;
  }

  /** So many volumes are attached to the client's node while a gap is measured. */
  Testbed withGapVolumes(int volumes) {
    gapVolumes = volumes;
    return this;
  }

  GapTrials gaps(Subject subject) {
    return gaps.computeIfAbsent(subject, _ -> new GapTrials(this, subject, gapVolumes));
  }

  NeighbourTrials neighbours(Subject subject) {
    return neighbours.computeIfAbsent(subject, _ -> new NeighbourTrials(this, subject));
  }

  AgedTrials aged(Subject subject) {
    return aged.computeIfAbsent(subject, _ -> new AgedTrials(this, subject, interleaved));
  }

  LinkTrials links(Subject subject) {
    return links.computeIfAbsent(subject, _ -> new LinkTrials(this, subject));
  }

  CostTrials costs(Subject subject) {
    return costs.computeIfAbsent(subject, _ -> new CostTrials(this, subject));
  }

  /**
   * A file for the raw subject. With a profile it is an emulated disk, which only the client's node
   * sees.
   */
  Target rawDisk(String name, long bytes) throws IOException, InterruptedException {
    String path = file(name).toString();
    if (diskProfile.equals(UNTHROTTLED)) {
      return Target.file(name, path);
    }
    DevCluster cluster = cluster(Subject.RAW);
    emulateDisk(cluster, CLIENT, path, bytes);
    return Target.device(name, cluster.execCommand(CLIENT, List.of()), path, List.of());
  }

  /** Adds a disk of the class {@code device} with the run's profile, and returns its path. */
  String addLoopDevice(Subject subject, DevCluster cluster, String node, String file, long bytes)
      throws IOException, InterruptedException {
    if (diskProfile.equals(UNTHROTTLED)) {
      var _ = cluster.exec(node, "truncate", "-s", Long.toString(bytes), file);
    } else {
      emulateDisk(cluster, node, file, bytes);
    }
    String device =
        cluster.exec(node, "losetup", "--find", "--show", "--direct-io=on", file).strip();
    try {
      var _ =
          cluster.cli(tree(subject), "disk", "add", "--node", node, "--class", "device", device);
    } finally {
      var _ =
          cluster.exec(node, "losetup", "--detach", device); // takes effect when the daemon ends
    }
    return device;
  }

  private void emulateDisk(DevCluster cluster, String node, String path, long bytes)
      throws IOException, InterruptedException {
    String script = top + "/deploy/dev/lib/emulated-disk";
    var _ = cluster.exec(node, script, diskProfile, path, path + ".data", Long.toString(bytes));
  }

  /** A directory for the raw subject. With a profile it is ext4 on an emulated disk. */
  private Path rawDirectory(String name, long bytes) throws IOException, InterruptedException {
    Path directory = Files.createDirectories(file(name));
    if (!diskProfile.equals(UNTHROTTLED)) {
      var _ = rawDisk(name + ".disk", bytes);
      String mount =
          "mkfs.ext4 -q -E lazy_itable_init=0 \"$1.disk.data\" && mount -o loop \"$1.disk\" \"$1\""
              + " && losetup --direct-io=on \"$(findmnt -no SOURCE \"$1\")\"";
      var _ = cluster(Subject.RAW).exec(CLIENT, "sh", "-c", mount, "sh", directory.toString());
    }
    return directory;
  }

  /** The built source tree that runs the subject's daemons. */
  Path tree(Subject subject) throws IOException, InterruptedException {
    return subject.product == Product.RELEASE
        ? Path.of(script("release-cached", releaseCommit).lines().toList().getLast())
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

  /** A file or volume that no cell writes after it was filled in order. */
  Target sequential(Subject subject) throws IOException, InterruptedException {
    return filled(subject, subject + "-sequential");
  }

  Target agedVolume(Subject subject) throws IOException, InterruptedException {
    String name = subject + "-aged-volume";
    if (!targets.containsKey(name)) {
      targets.put(name, AgedVolume.create(this, subject));
    }
    return targets.get(name);
  }

  private Target filled(Subject subject, String name) throws IOException, InterruptedException {
    DevCluster cluster = cluster(subject);
    if (!targets.containsKey(name)) {
      Target target =
          switch (subject.product) {
            case RAW -> rawDisk(name, sizeBytes);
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
  Target fileOn(String fileSystem, Subject subject) throws IOException, InterruptedException {
    String name = subject + "-files-" + fileSystem;
    DevCluster cluster = cluster(subject);
    return subject.isVolume()
        ? Target.device(
            name,
            cluster.execCommand(CLIENT, List.of()),
            volume(subject, name, 2 * sizeBytes, fileSystem).resolve("file").toString(),
            cluster.daemons())
        : Target.device(
            name,
            cluster.execCommand(CLIENT, List.of()),
            rawDirectory(name, 2 * sizeBytes).resolve("file").toString(),
            List.of());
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
              ? volume(subject, name, DATABASE_BYTES, CsiVolume.XFS)
              : rawDirectory(name, DATABASE_BYTES);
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
    return volume(cluster, name, bytes, replicas, use, Map.of());
  }

  static CsiVolume volume(
      DevCluster cluster,
      String name,
      long bytes,
      int replicas,
      String use,
      Map<String, String> parameters)
      throws IOException, InterruptedException {
    Topology client = Topology.newBuilder().putSegments("topology.ashlar.io/node", CLIENT).build();
    CsiVolume volume =
        CsiVolume.create(
            cluster,
            CreateVolumeRequest.newBuilder()
                .setName(name)
                .setCapacityRange(CapacityRange.newBuilder().setRequiredBytes(bytes))
                .addVolumeCapabilities(CsiVolume.capability(use))
                .putAllParameters(parameters)
                .putParameters("ashlar.io/replicas", Integer.toString(replicas - 1))
                .setAccessibilityRequirements(
                    TopologyRequirement.newBuilder().addPreferred(client)));
    String node = new Copies(cluster, volume.id()).holder(List.of(CLIENT));
    volume.attach(node);
    volume.mount(node);
    return volume;
  }

  static Target device(DevCluster cluster, CsiVolume volume, String node)
      throws IOException, InterruptedException {
    return Target.device(
        volume.id(),
        cluster.execCommand(node, List.of()),
        volume.target(node).toString(),
        cluster.daemons());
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
