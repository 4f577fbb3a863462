package io.ashlar.sanity.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The cluster of {@code deploy/dev/cluster}, used through that script. */
public class DevCluster implements AutoCloseable {
  private static final long UP_SECONDS = 600;
  private static final long COMMAND_SECONDS = 60;
  private static final long RETRY_MILLIS = 200;

  private final Path top;
  private final String script;
  private final Path folder;

  protected DevCluster(Path top, Path folder) {
    this.top = top;
    this.script = top.resolve("deploy/dev/cluster").toString();
    this.folder = folder;
  }

  /** Brings a cluster up, with further options of the script. */
  public static DevCluster up(Path top, Path folder, int nodes, String... options)
      throws IOException, InterruptedException {
    DevCluster cluster = new DevCluster(top, folder);
    if (Files.exists(folder)) {
      throw new IOException(folder + " exists: deploy/dev/cluster down --dir " + folder);
    }
    try {
      cluster.bringUp(nodes, options);
    } catch (IOException | InterruptedException failed) {
      try {
        cluster.close();
      } catch (IOException alsoFailed) {
        failed.addSuppressed(alsoFailed);
      }
      throw failed;
    }
    return cluster;
  }

  protected final void bringUp(int nodes, String... options)
      throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(List.of("up", "--nodes", Integer.toString(nodes)));
    words.addAll(List.of(options));
    var _ = script(UP_SECONDS, words.toArray(String[]::new));
  }

  public Path socket(String machine) {
    return folder.resolve(machine).resolve("csi.sock");
  }

  /** Of all controllers, the first one's first. */
  Path[] controllerSockets() {
    return controllers().stream().map(this::socket).toArray(Path[]::new);
  }

  /** Machines with a controller, one or more. */
  public List<String> controllers() {
    String[] names = folder.toFile().list((parent, name) -> name.matches("controller[0-9]*"));
    return names == null ? List.of() : Stream.of(names).sorted().toList();
  }

  public static String address(String node) {
    return "10.77.0." + node.replace("node", "");
  }

  /** Whether this controller says that it leads; false if it says nothing. */
  public boolean leads(String controller) throws InterruptedException {
    int number = controller.equals("controller") ? 1 : Integer.parseInt(controller.substring(10));
    String url = "http://10.77.0.%d:7432/metrics".formatted(99 + number);
    try {
      return exec(controller, "curl", "-s", "-m", "5", url).contains("\nashlar_leader 1");
    } catch (IOException off) {
      return false;
    }
  }

  public Path folder(String machine) {
    return folder.resolve(machine);
  }

  /** Address of an export of the node's NBD server. */
  public String nbd(String machine, String export) {
    return "nbd+unix:///" + export + "?socket=" + folder.resolve(machine).resolve("nbd.sock");
  }

  /** What the node's NBD server offers, once its daemon is there. */
  public String exports(String machine) throws IOException, InterruptedException {
    long until = System.nanoTime() + COMMAND_SECONDS * 1_000_000_000L;
    while (true) {
      try {
        return Commands.run(COMMAND_SECONDS, List.of("nbdinfo", "--list", nbd(machine, "")));
      } catch (IOException notUp) {
        if (System.nanoTime() > until) {
          throw notUp;
        }
        Thread.sleep(RETRY_MILLIS);
      }
    }
  }

  /** One of the script's verbs for a machine: kill, poweroff, shutdown, start, cut, delay, heal. */
  public void act(String verb, String machine, String... more)
      throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(List.of(verb, machine));
    words.addAll(List.of(more));
    var _ = script(COMMAND_SECONDS, words.toArray(String[]::new));
  }

  /** Starts one more node and waits until it serves. */
  public void addNode() throws IOException, InterruptedException {
    var _ = script(UP_SECONDS, "add");
  }

  /** The same, with a disk of its own size. */
  public void addNode(long diskBytes) throws IOException, InterruptedException {
    var _ = script(UP_SECONDS, "add", "--disk-size", (diskBytes >> 20) + "M");
  }

  /** Replaces a machine's daemon by that of a built source tree and waits until it serves. */
  public void upgrade(String machine, Path tree, String... flags)
      throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(List.of("upgrade", machine, tree.toString()));
    words.addAll(List.of(flags));
    var _ = script(UP_SECONDS, words.toArray(String[]::new));
  }

  /** The socket of the first controller's JSON API. */
  public Path apiSocket() {
    return folder.resolve("controller/state/api.sock");
  }

  /** Destroys the deleted volumes now, as an administrator would who wants their space back. */
  public void emptyTrash() throws IOException, InterruptedException {
    var _ = cli(top, "trash", "purge", "--all", "--yes");
  }

  /** Runs the CLI of a built source tree against this cluster and returns its output. */
  public String cli(Path tree, String... arguments) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of("env", "ASHLAR_API=unix://" + apiSocket(), tree + "/deploy/launch"));
    command.addAll(List.of(arguments));
    return Commands.run(COMMAND_SECONDS, command);
  }

  public String exec(String machine, String... command) throws IOException, InterruptedException {
    return Commands.run(COMMAND_SECONDS, execCommand(machine, List.of(command)));
  }

  public List<String> execCommand(String machine, List<String> command) {
    List<String> all =
        new ArrayList<>(List.of(script, "exec", "--dir", folder.toString(), machine));
    all.addAll(command);
    return all;
  }

  /** A node's metric of a volume or pool; empty while the node does not tell it. */
  public OptionalDouble metric(String node, String name, String of) throws InterruptedException {
    return metric(node, Pattern.compile(name + "\\{[^}]*\"" + of + "\"[^}]*\\} (\\S+)"));
  }

  /** The sum of a metric over all disks of a node; empty while the node does not tell it. */
  public OptionalDouble diskMetric(String node, String name) throws InterruptedException {
    return metric(node, Pattern.compile("(?m)^" + name + "\\{disk=[^}]*\\} (\\S+)"));
  }

  private String host(String node) throws IOException {
    String number = node.replace("node", "");
    if (Files.exists(folder.resolve("loopback"))) {
      return Files.readString(folder.resolve("loopback")).strip() + "." + number;
    }
    return Files.exists(folder.resolve("ipv6")) ? "[fd77::" + number + "]" : address(node);
  }

  /** The sum of the first groups of all that matches. */
  private OptionalDouble metric(String node, Pattern line) throws InterruptedException {
    try {
      String url = "http://" + host(node) + ":7435/metrics";
      String all = exec(node, "curl", "-s", "-m", "5", url);
      List<Double> found =
          line.matcher(all).results().map(match -> Double.parseDouble(match.group(1))).toList();
      return found.isEmpty()
          ? OptionalDouble.empty()
          : OptionalDouble.of(found.stream().mapToDouble(Double::doubleValue).sum());
    } catch (IOException notUp) {
      return OptionalDouble.empty();
    }
  }

  /** Copies the daemons' logs out, since the cluster's folder goes with it. */
  public void keepLogs(Path to) throws IOException, InterruptedException {
    Files.createDirectories(to);
    String copy =
        "for m in %s/*/; do for l in log holder.log gateway.log copy.raw; do cp $m/$l %s/$(basename $m)-$l 2>/dev/null; done; done; true"
            .formatted(folder, to);
    var _ = Commands.run(COMMAND_SECONDS, List.of("sh", "-c", copy));
  }

  /** Process numbers of all daemons that run. */
  public List<Long> daemons() throws IOException, InterruptedException {
    return processes("_PID");
  }

  /** Process number of the daemon of a machine. */
  public long daemon(String machine) throws IOException, InterruptedException {
    return processes("\\b" + machine.toUpperCase(Locale.ROOT) + "_PID").getFirst();
  }

  private List<Long> processes(String name) throws IOException, InterruptedException {
    List<Long> all = new ArrayList<>();
    Matcher pids = Pattern.compile(name + "=([0-9]+)").matcher(script(COMMAND_SECONDS, "env"));
    while (pids.find()) {
      all.add(Long.parseLong(pids.group(1)));
    }
    return all;
  }

  private String script(long seconds, String... words) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(script));
    command.addAll(List.of(words));
    command.addAll(List.of("--dir", folder.toString()));
    return Commands.run(seconds, command);
  }

  @Override
  public void close() throws IOException {
    try {
      var _ = script(COMMAND_SECONDS, "down");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
