package io.ashlar.sanity.guest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.sanity.cluster.DevCluster;
import io.ashlar.sanity.fixture.Waits;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** One QEMU process on a node of the development cluster, whose guest runs guest/disk-check. */
final class MigratingGuest implements AutoCloseable {
  private static final int MIGRATION_PORT = 49152;
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /** Both writers have verified each of their slots after this many writes. */
  private static final int FULL_CYCLE = 18;

  final String node;
  private final Path console;
  private final Path monitor;
  private final Path log;
  private final Process process;

  /**
   * @param incoming waits for a migration instead of booting
   */
  MigratingGuest(
      DevCluster cluster,
      String node,
      Path disk,
      Path kernel,
      Path initrd,
      Path directory,
      boolean incoming)
      throws IOException {
    this.node = node;
    Files.createDirectories(directory);
    console = directory.resolve("console");
    monitor = directory.resolve("qmp");
    log = directory.resolve("log");
    List<String> command =
        new ArrayList<>(
            List.of(
                ("qemu-system-x86_64 -machine pc -cpu qemu64 -m 128 -nodefaults -display none"
                     + " -no-reboot -serial file:%s -qmp unix:%s,server=on,wait=off -kernel %s"
                     + " -initrd %s -device virtio-blk-pci,drive=disk -drive"
                     + " if=none,id=disk,format=raw,cache=none,aio=native,werror=report,rerror=report,file=%s")
                    .formatted(console, monitor, kernel, initrd, disk)
                    .split(" ")));
    command.addAll(
        List.of(
            "-append",
            "console=ttyS0 panic=-1 norandmaps mitigations=off quiet rdinit=/disk-check"));
    if (incoming) {
      command.addAll(List.of("-incoming", address()));
    }
    process =
        new ProcessBuilder(cluster.execCommand(node, command))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
  }

  private String address() {
    return "tcp:%s:%d".formatted(DevCluster.address(node), MIGRATION_PORT);
  }

  private JsonNode qmp(String command, Map<String, ?> arguments) throws IOException {
    ObjectMapper json = new ObjectMapper();
    try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(monitor));
        BufferedReader in =
            new BufferedReader(Channels.newReader(channel, StandardCharsets.UTF_8))) {
      JsonNode response = null;
      for (Map<String, ?> request :
          List.<Map<String, ?>>of(
              Map.of("execute", "qmp_capabilities"),
              Map.of("execute", command, "arguments", arguments))) {
        channel.write(ByteBuffer.wrap(json.writeValueAsBytes(request)));
        do {
          response =
              json.readTree(Optional.ofNullable(in.readLine()).orElseThrow(EOFException::new));
          assertThat(response.has("error")).as("%s: %s", command, response).isFalse();
        } while (!response.has("return"));
      }
      return response.get("return");
    }
  }

  void startMigration(MigratingGuest target, long bytesPerSecond) throws Exception {
    target.await(
        "QEMU listens",
        () -> target.qmp("query-status", Map.of()).path("status").asText().equals("inmigrate"));
    qmp("migrate-set-parameters", Map.of("max-bandwidth", bytesPerSecond, "downtime-limit", 2000));
    qmp("migrate", Map.of("uri", target.address()));
  }

  void awaitMigration(String status) throws Exception {
    await(
        "the migration is " + status,
        () -> qmp("query-migrate", Map.of()).path("status").asText().equals(status));
  }

  /** Waits until the guest has checked all that it wrote before this call. */
  void requireVerifiedDisk() throws Exception {
    long small = acknowledged("small");
    long large = acknowledged("large");
    await(
        "the guest writes",
        () ->
            acknowledged("small") > small + FULL_CYCLE
                && acknowledged("large") > large + FULL_CYCLE);
  }

  private long acknowledged(String writer) throws IOException {
    String output =
        Files.exists(console) ? Files.readString(console, StandardCharsets.ISO_8859_1) : "";
    assertThat(output).doesNotContain("FAILED", "I/O error");
    return output.lines().filter(it -> it.startsWith("ack " + writer)).count();
  }

  private void await(String what, Callable<Boolean> condition) throws Exception {
    Waits.within(TIMEOUT)
        .alias(what + " on " + node)
        .pollInterval(Duration.ofMillis(50))
        .until(() -> {
          boolean held = holds(condition);
          assertThat(held || process.isAlive())
              .as("%s on %s: %s", what, node, Files.readString(log))
              .isTrue();
          return held;
        });
  }

  private static boolean holds(Callable<Boolean> condition) throws Exception {
    try {
      return condition.call();
    } catch (SocketException notListening) {
      return false;
    }
  }

  /** Kills QEMU, and checks its guest's last output. */
  @Override
  public void close() throws IOException {
    List<ProcessHandle> all =
        Stream.concat(process.descendants(), Stream.of(process.toHandle())).toList();
    all.forEach(ProcessHandle::destroyForcibly);
    all.forEach(it -> it.onExit().orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join());
    acknowledged("small");
  }
}
