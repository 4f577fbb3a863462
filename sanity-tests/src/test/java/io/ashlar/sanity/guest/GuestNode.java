package io.ashlar.sanity.guest;

import io.ashlar.sanity.cluster.Commands;
import io.ashlar.sanity.cluster.DevCluster;
import io.ashlar.sanity.fixture.Checkout;
import io.ashlar.sanity.fixture.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A node of a {@link DevCluster} in a {@link Guest}. As in the chart, the launcher is the first
 * process of its own PID and mount namespaces, with the machine's network and /dev. The CSI socket
 * is at {@link DevCluster#socket}.
 */
public final class GuestNode implements AutoCloseable {
  /** A folder of the cluster that its guests see, if it exists when they boot. */
  static final String PROGRAMS = "programs";

  private static final long INSTALL_SECONDS = 600;
  private static final String DAEMON = "$(pgrep -of '^[^ ]*/java .*NodeMain')";

  private final DevCluster cluster;
  private final String name;
  private final Guest guest;
  private Path home;
  private String javaOptions = "";

  /** Gets the logs; null if there is none, or the machine is off. */
  private TestCluster owner;

  private GuestNode(DevCluster cluster, String name, Path home, Guest guest) {
    this.cluster = cluster;
    this.name = name;
    this.home = home;
    this.guest = guest;
  }

  /** Boots the machine. Call {@link #start} next. */
  public static GuestNode boot(
      Path top,
      DevCluster cluster,
      String name,
      GuestImage image,
      String kernelArguments,
      String... hardware)
      throws IOException, InterruptedException {
    return boot(List.of(top), cluster, name, image, kernelArguments, hardware);
  }

  /** Runs the daemons of the first built tree, and can {@link #upgrade} to the others. */
  static GuestNode boot(
      List<Path> trees,
      DevCluster cluster,
      String name,
      GuestImage image,
      String kernelArguments,
      String... hardware)
      throws IOException, InterruptedException {
    List<Path> shared = new ArrayList<>();
    for (Path tree : trees) {
      String install = Checkout.TOP + "/sanity-tests/guest/install";
      var _ =
          Commands.run(INSTALL_SECONDS, List.of(install, image.architecture(), tree.toString()));
      shared.add(tree.resolve("target/guest").resolve(image.architecture()));
    }
    Path home = shared.getFirst();
    shared.add(Path.of(System.getProperty("java.home")).toRealPath());
    if (Files.exists(cluster.folder("nfs"))) {
      shared.add(cluster.folder("nfs").toRealPath().getParent());
    }
    if (Files.exists(cluster.folder(PROGRAMS))) {
      shared.add(cluster.folder(PROGRAMS));
    }
    return new GuestNode(
        cluster, name, home, Guest.boot(cluster, name, image, shared, kernelArguments, hardware));
  }

  /** Powers it off with the cluster, and keeps its logs. */
  public GuestNode closeWith(TestCluster owner) {
    this.owner = owner;
    owner.onClose(this::powerOff);
    return this;
  }

  /** Keeps the logs first, after those of any earlier boot. */
  void powerOff() throws IOException, InterruptedException {
    try {
      if (owner != null) {
        owner.saveLog(name + "-console", guest.console());
        owner.appendLog(name + "-log", guest.run("tail -n +1 /run/*.log; dmesg"));
      }
    } finally {
      owner = null;
      close();
    }
  }

  public Guest guest() {
    return guest;
  }

  /** For the node daemons that start afterwards. */
  GuestNode withJavaOptions(String options) {
    javaOptions = options;
    return this;
  }

  /** Starts the device holder and the node daemon, with further flags. */
  public void start(String flags) throws IOException, InterruptedException {
    guest.run(
        """
        mkdir -p /run/ashlar "$2"
        : >/run/node.log
        "$1/launch" device-holder --socket /run/ashlar/holder.sock &>/run/holder.log &
        """,
        home,
        cluster.folder(name));
    guest.forward(cluster.socket(name));
    startContainer(flags);
    guest.await("[ -e /var/lib/ashlar/node/feature-level ]");
  }

  /** Starts the NFS gateway. The cluster needs --nfs. */
  public void startGateway() throws IOException, InterruptedException {
    guest.run(
        """
        hostname $2 # NFS servers tell clients apart by it
        export JAVA_TOOL_OPTIONS=-XX:CompileThresholdScaling=5 ASHLAR_CACHE_DIR=$1/cache
        PATH=$4:$PATH ASHLAR_TIER=1 "$1/launch" nfs-gateway --plain-text --node-id $2 --listen $3:7437 &>/run/gateway.log &
        """,
        home,
        name,
        guest.address(),
        cluster.folder("nfs").toRealPath());
  }

  /** Stops the daemon gracefully and starts it in new namespaces, as a rollout does. */
  public void replaceContainer(String flags) throws IOException, InterruptedException {
    guest.run("kill $(pgrep -P $(</run/container.pid))");
    guest.await("[ ! -e /proc/$(</run/container.pid) ]");
    startContainer(flags);
  }

  /** Replaces the container by that of another tree that the guest booted with. */
  void upgrade(Path tree, String flags) throws IOException, InterruptedException {
    home = tree.resolve("target/guest").resolve(home.getFileName());
    replaceContainer(flags);
  }

  private void startContainer(String flags) throws IOException, InterruptedException {

    guest.run(
        """
        echo RESTART >>/run/node.log
        export JAVA_TOOL_OPTIONS="-XX:CompileThresholdScaling=5 $6" # compiling is slow under emulation
        export ASHLAR_TIER=1 ASHLAR_CACHE_DIR=$1/cache ASHLAR_RECORD_AFTER=1d
        unshare --pid --fork --mount-proc --propagation shared "$1/launch" node --plain-text \
        --node-id $2 --topology topology.ashlar.io/node=$2 --controller 10.77.0.100:7431 \
        --agent-listen $3:7433 --replication-listen $3:7434 --http-listen $3:7435 \
        --disk /var/lib/ashlar/disk --disk-size 4G --csi-endpoint unix://$4 $5 &>>/run/node.log &
        echo $! >/run/container.pid
        """,
        home,
        name,
        guest.address(),
        cluster.socket(name),
        flags,
        javaOptions);
    awaitReady();
  }

  /** Sends SIGKILL once a bash script has ended. $1 is the daemon's PID. */
  public void killAfter(String script) throws IOException, InterruptedException {
    guest.run("set -- " + DAEMON + "\n" + script + "\nkill -KILL $1; echo RESTART >>/run/node.log");
  }

  public String daemonPid() throws IOException, InterruptedException {
    return guest.run("echo " + DAEMON);
  }

  /** Waits until the current daemon has started. */
  public void awaitReady() throws IOException, InterruptedException {
    String outcome =
        "log=$(sed 'H;/RESTART/h;$!d;x' /run/node.log); [[ $log =~"
            + " event=ready|fatal.error|cannot.start|wrong.usage ]]";
    guest.await(outcome);
    guest.run(outcome + "; echo \"$log\"; [ $BASH_REMATCH = event=ready ]");
  }

  public String log() throws IOException, InterruptedException {
    return guest.run("cat /run/node.log");
  }

  /** Under emulation, the first scrape can outlast the server's time limit for a request. */
  public String metrics() throws IOException, InterruptedException {
    return guest.onHost(
        "curl -sf --retry 3 --retry-all-errors --noproxy '*' http://$1:7435/metrics",
        guest.address());
  }

  @Override
  public void close() {
    guest.close();
  }
}
