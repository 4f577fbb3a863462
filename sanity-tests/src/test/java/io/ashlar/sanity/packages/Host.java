package io.ashlar.sanity.packages;

import static io.ashlar.sanity.fixture.Checkout.TOP;
import static io.ashlar.sanity.fixture.Checkout.shell;
import static io.ashlar.sanity.fixture.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.cluster.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A machine with neither a JDK nor the checkout, in namespaces of its own ({@code
 * deploy/dev/lib/bare-host}). Hosts share one private network and differ by loopback address.
 */
final class Host {
  private static final long TIMEOUT_SECONDS = 180;

  private final int number;
  private final Path dir;
  private final Process namespaces;
  private final Map<String, Process> services = new HashMap<>();

  /** Boots a host in the network of {@code peers}, or in a new one if there are none. */
  Host(Path parent, List<Host> peers) throws IOException, InterruptedException {
    number = peers.size() + 1;
    dir = Files.createDirectory(parent.resolve(name()));
    List<String> command =
        new ArrayList<>(
            peers.isEmpty()
                ? List.of("unshare", "--net")
                : List.of("nsenter", "-n", "-t", peers.getFirst().initPid(), "unshare"));
    command.addAll(List.of("--mount", "--pid", "--fork", "--kill-child", "--mount-proc"));
    command.addAll(List.of(TOP + "/deploy/dev/lib/bare-host", dir.toString(), TOP.toString()));
    command.addAll(List.of(System.getProperty("java.home"), "/usr/lib/jvm"));
    namespaces = spawn("boot", command);
    await(() -> Files.exists(dir.resolve("ready")) || !namespaces.isAlive());
    assertThat(namespaces.isAlive()).as(Files.readString(dir.resolve("boot.log"))).isTrue();
    run("ip link set lo up");
  }

  String name() {
    return "node" + number;
  }

  String address() {
    return "127.0.1." + number;
  }

  /** Distinguishes this host's loop devices, since all hosts share one kernel. */
  String loopTag() {
    return "tar" + namespaces.pid();
  }

  /** Runs a shell script with an empty environment and returns its output. */
  String run(String script) throws IOException, InterruptedException {
    return Commands.run(TIMEOUT_SECONDS, shell(script));
  }

  /**
   * Starts an installed unit from its directories, environment file and command line. systemd
   * itself is not run, because it would take over the machine's cgroups.
   */
  void start(String unit) throws IOException, InterruptedException {
    Map<String, String> settings = new HashMap<>();
    String text = run("cat /etc/systemd/system/" + unit + ".service").replace("\\\n", " ");
    Pattern.compile("(?m)^(\\w+)=(.*)$")
        .matcher(text)
        .results()
        .forEach(line -> settings.put(line.group(1), line.group(2)));
    String script =
        "mkdir -p /run/%s /var/lib/%s; set -a; . %s; exec %s"
            .formatted(
                settings.getOrDefault("RuntimeDirectory", ""),
                    settings.getOrDefault("StateDirectory", ""),
                settings.getOrDefault("EnvironmentFile", "/dev/null"), settings.get("ExecStart"));
    services.put(unit, spawn(unit, shell(script)));
  }

  /** Sends SIGTERM to the unit's main process, as {@code KillMode=mixed} does. */
  void stop(String unit) throws InterruptedException {
    Process nsenter = services.remove(unit);
    nsenter.children().forEach(ProcessHandle::destroy);
    await(() -> !nsenter.isAlive());
    assertThat(nsenter.exitValue()).as("exit status of " + unit).isZero();
  }

  /** Ends all processes and mounts, and frees the loop devices. Idempotent. */
  void powerOff() throws IOException, InterruptedException {
    namespaces.getOutputStream().close();
    await(() -> !namespaces.isAlive());
    String detach =
        "losetup -nO NAME,BACK-FILE | awk '/%s@/ {print $1}' | xargs -r losetup -d || true"
            .formatted(loopTag());
    var _ = Commands.run(TIMEOUT_SECONDS, List.of("sh", "-c", detach));
  }

  String logTails() throws IOException, InterruptedException {
    return Commands.run(TIMEOUT_SECONDS, List.of("sh", "-c", "tail -n 20 " + dir + "/*.log"));
  }

  private List<String> shell(String script) {
    List<String> command = new ArrayList<>(List.of("nsenter", "-n", "-m", "-p", "-t", initPid()));
    command.addAll(List.of("env", "-i", "PATH=/usr/local/bin:/usr/sbin:/usr/bin"));
    command.addAll(List.of("bash", "-euo", "pipefail", "-c", script));
    return command;
  }

  private String initPid() {
    return Long.toString(namespaces.children().findFirst().orElseThrow().pid());
  }

  private Process spawn(String log, List<String> command) throws IOException {
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(dir.resolve(log + ".log").toFile()))
        .start();
  }
}
