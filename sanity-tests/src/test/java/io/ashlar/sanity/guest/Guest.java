package io.ashlar.sanity.guest;

import io.ashlar.sanity.cluster.Commands;
import io.ashlar.sanity.cluster.DevCluster;
import io.ashlar.sanity.fixture.Checkout;
import io.ashlar.sanity.fixture.Waits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.TerminalFailureException;

/**
 * A machine with its own kernel, in QEMU or User-Mode Linux, on a {@link DevCluster}'s network,
 * beside its machines and other guests. It has all file system modules, including the NFS client,
 * and a disk at /var/lib/ashlar. Closing it cuts its power; a guest of the same name boots with the
 * same disk.
 */
public final class Guest implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final int COMMAND_PORT = 7000;
  private static final String HOST_ADDRESS = "10.77.0.254/24";

  private final String name;
  private final Path folder;
  private final List<String> enterNetwork;
  private final List<Process> processes = new ArrayList<>();

  /** Under emulation, polling would slow down what it waits for. */
  private final String pollSeconds;

  private Guest(DevCluster cluster, String name, GuestImage image) throws IOException {
    this.pollSeconds = image.isUserMode() ? "0.2" : "2";
    this.name = name;
    this.folder = Files.createDirectories(cluster.folder(name));
    String switchPid = Files.readString(folder.resolveSibling("switch.pid")).split(" ", 2)[0];
    this.enterNetwork = List.of("nsenter", "-t", switchPid, "-n");
  }

  /**
   * Boots a guest and waits until it runs commands.
   *
   * @param name nodeN, with a number that the cluster does not use
   * @param shared host directories that appear at the same paths; changes stay in the guest
   * @param hardware further arguments for QEMU
   */
  public static Guest boot(
      DevCluster cluster,
      String name,
      GuestImage image,
      List<Path> shared,
      String kernelArguments,
      String... hardware)
      throws IOException, InterruptedException {
    Guest guest = new Guest(cluster, name, image);
    try {
      Map<Path, Path> shares = image.shares();
      shared.forEach(path -> shares.put(path, path));
      String mountPoints =
          shares.keySet().stream().map(Path::toString).collect(Collectors.joining(","));
      String arguments =
          "address=%s shares=%s %s".formatted(guest.address(), mountPoints, kernelArguments);
      guest.createDisk();
      if (image.isUserMode()) {
        guest.startUserMode(image, shares.values(), arguments);
      } else {
        guest.startEmulator(image, shares.values(), arguments, hardware);
      }
      guest.awaitBoot();
      return guest;
    } catch (IOException | InterruptedException | RuntimeException failed) {
      guest.close();
      throw failed;
    }
  }

  public String address() {
    return DevCluster.address(name);
  }

  private String macAddress() {
    return "02:00:0a:4d:00:%02x".formatted(Integer.parseInt(name.replace("node", "")));
  }

  private void createDisk() throws IOException, InterruptedException {
    var _ =
        onHost(
            """
            ip address replace "$2" dev br0
            [ -e "$1" ] || mkfs.ext4 -q -E lazy_itable_init=0 "$1" 6G
            """,
            folder + "/disk",
            HOST_ADDRESS);
  }

  private void startUserMode(GuestImage image, Collection<Path> shares, String arguments)
      throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Checkout.TOP + "/sanity-tests/guest/user-mode",
                image.directory().toString(),
                folder.toString(),
                macAddress(),
                "loglevel=5 " + arguments));
    shares.forEach(share -> command.add(share.toString()));
    spawn(command);
  }

  private void startEmulator(
      GuestImage image, Collection<Path> shares, String arguments, String... hardware)
      throws IOException, InterruptedException {
    var _ =
        onHost(
            """
            ip link show "$1" || ip tuntap add "$1" mode tap
            ip link set "$1" master br0 up
            """,
            name);
    List<String> command = new ArrayList<>(image.emulator(arguments));
    command.addAll(List.of("-accel", "tcg", "-smp", "1", "-m", "1280", "-no-reboot"));
    command.addAll(List.of("-nodefaults", "-display", "none", "-serial", "stdio"));
    command.addAll(List.of("-device", "virtio-rng-pci"));
    command.addAll(List.of("-drive", "if=virtio,format=raw,cache=unsafe,file=" + folder + "/disk"));
    command.addAll(List.of("-netdev", "tap,id=net,script=no,downscript=no,ifname=" + name));
    command.addAll(List.of("-device", "virtio-net-pci,netdev=net,romfile=,mac=" + macAddress()));
    int number = 0;
    for (Path path : shares) {
      command.add("-virtfs");
      command.add(
          "local,security_model=none,readonly=on,multidevs=remap,mount_tag=share%s,path=%s"
              .formatted(number++, path));
    }
    command.addAll(List.of(hardware));
    spawn(command);
  }

  private void awaitBoot() throws IOException, InterruptedException {
    try {
      Waits.within(TIMEOUT)
          .pollInterval(Duration.ofSeconds(1))
          .failFast(() -> !processes.getFirst().isAlive())
          .ignoreExceptionsInstanceOf(IOException.class)
          .untilAsserted(() -> run("true"));
    } catch (ConditionTimeoutException | TerminalFailureException failed) {
      throw new IOException(name + " did not boot:\n" + console(), failed);
    }
  }

  /** The kernel's warnings and errors. */
  public String console() throws IOException {
    return Files.readString(folder.resolve("console"), StandardCharsets.ISO_8859_1);
  }

  /**
   * Runs a bash script with errexit and pipefail, and returns its output.
   *
   * @param arguments $1, $2 and so on
   * @throws IOException if it fails
   */
  public String run(String script, Object... arguments) throws IOException, InterruptedException {
    String quoted =
        Stream.of(arguments)
            .map(each -> "'" + each.toString().replace("'", "'\\''") + "'")
            .collect(Collectors.joining(" "));
    String output =
        onHost(
            "exec socat -t 3600 - \"TCP:$1,keepalive,keepidle=5,keepintvl=5\" <<<\"$2\"",
            address() + ":" + COMMAND_PORT,
            "set -- " + quoted + "\n" + script);
    if (!output.endsWith("exit=0")) {
      throw new IOException("%s failed on %s: %s".formatted(script, name, output));
    }
    return output.substring(0, output.lastIndexOf("exit=")).strip();
  }

  /** Repeats a command until it succeeds. */
  public void await(String condition, Object... arguments)
      throws IOException, InterruptedException {
    run(
        "until " + condition + "; do ((SECONDS < 240)); sleep " + pollSeconds + "; done",
        arguments);
  }

  /** Makes a Unix socket of the guest reachable at the same path on the host. */
  public void forward(Path socket) throws IOException, InterruptedException {
    int port = COMMAND_PORT + processes.size();
    run("socat TCP-LISTEN:$1,fork UNIX-CONNECT:$2 &>/dev/null &", port, socket);
    spawn(
        List.of(
            "socat",
            "UNIX-LISTEN:" + socket + ",fork,unlink-early",
            "TCP:" + address() + ":" + port));
  }

  /** Runs a bash script on the host, in the cluster's network. */
  public String onHost(String script, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(enterNetwork);
    command.addAll(List.of("bash", "-ec", script, "-"));
    command.addAll(List.of(arguments));
    return Commands.run(TIMEOUT.toSeconds(), command);
  }

  /** The process dies with the calling thread, so a killed test leaves no emulator behind. */
  private void spawn(List<String> program) throws IOException {
    List<String> command = new ArrayList<>(enterNetwork);
    command.addAll(List.of("setpriv", "--pdeathsig", "KILL"));
    command.addAll(program);
    processes.add(
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("console").toFile()))
            .start());
  }

  @Override
  public void close() {
    for (Process process : processes) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly().onExit().join();
    }
  }
}
