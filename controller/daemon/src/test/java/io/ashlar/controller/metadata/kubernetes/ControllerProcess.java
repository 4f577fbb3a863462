package io.ashlar.controller.metadata.kubernetes;

import io.ashlar.controller.ControllerMain;
import io.ashlar.csi.v1.ControllerGrpc;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** A controller in a JVM of its own with the launcher's flags, so that its cost can be measured. */
final class ControllerProcess implements AutoCloseable {
  private static final Path JAVA_BIN = Path.of(System.getProperty("java.home"), "bin");

  private final Process process;
  private final Path apiSocket;
  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final ManagedChannel channel;

  ControllerProcess(Path folder, Path kubeconfig, int controlPort, String heap) throws Exception {
    apiSocket = folder.resolve("api.sock");
    Path socket = folder.resolve("csi.sock");
    Files.deleteIfExists(socket);
    List<String> command = new ArrayList<>(List.of(JAVA_BIN.resolve("java").toString()));
    command.addAll(
        List.of(output("../../deploy/launch", "flags", "controller").strip().split(" ")));
    command.addAll(
        List.of(
            "-Xmx" + heap,
            "-cp",
            System.getProperty("java.class.path"),
            ControllerMain.class.getName(),
            "--store=kubernetes",
            "--namespace=default",
            "--name=scale",
            "--csi-endpoint=unix://" + socket,
            "--control-listen=127.0.0.1:" + controlPort,
            "--http-listen=127.0.0.1:0",
            "--state-dir=" + folder));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(
                ProcessBuilder.Redirect.appendTo(folder.resolve("controller.log").toFile()));
    builder.environment().put("KUBECONFIG", kubeconfig.toString());
    process = builder.start();
    while (!Files.exists(socket)) {
      if (process.waitFor(100, TimeUnit.MILLISECONDS)) {
        throw new IOException(
            "the controller exited: " + Files.readString(folder.resolve("controller.log")));
      }
    }
    channel =
        NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(socket))
            .channelType(NioDomainSocketChannel.class)
            .eventLoopGroup(loop)
            .overrideAuthority("localhost")
            .usePlaintext()
            .build();
  }

  ControllerGrpc.ControllerBlockingStub csi() {
    return ControllerGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
  }

  /**
   * Returns the status of the response, and the seconds that it took.
   *
   * @param request a path, and for a POST a space and its body
   */
  String time(String request) throws IOException {
    String[] parts = request.replace('\'', '"').split(" ", 2);
    List<String> curl =
        new ArrayList<>(
            List.of(
                "curl",
                "-s",
                "-m",
                "60",
                "-o",
                "/dev/null",
                "-w",
                "%{http_code} %{time_total}",
                "--unix-socket",
                apiSocket.toString(),
                "http://localhost/api/v1" + parts[0]));
    if (parts.length > 1) {
      curl.addAll(List.of("--json", parts[1]));
    }
    return output(curl.toArray(String[]::new));
  }

  /** Runs the CLI, and returns its exit status and the seconds that it took, with its start. */
  String timeCommand(String words) throws IOException, InterruptedException {
    ProcessBuilder builder =
        cli(words).redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD);
    long start = System.nanoTime();
    int status = builder.start().waitFor();
    return String.format(Locale.ROOT, "%d %.2f", status, (System.nanoTime() - start) / 1e9);
  }

  /** Opens the pages of the web UI in Chromium, and returns a line with the time of each. */
  List<String> timePages(List<String> pages) throws IOException {
    Process proxy = cli("ui --no-browser").start();
    try {
      List<String> command =
          new ArrayList<>(
              List.of("node", "../ui/scripts/time-pages.ts", proxy.inputReader().readLine()));
      command.addAll(pages);
      return output(command.toArray(String[]::new)).lines().toList();
    } finally {
      proxy.destroy();
    }
  }

  private ProcessBuilder cli(String words) {
    List<String> command = new ArrayList<>(List.of("../../deploy/launch"));
    command.addAll(List.of(words.split(" ")));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("ASHLAR_API", "unix://" + apiSocket);
    return builder;
  }

  Duration cpu() {
    return process.info().totalCpuDuration().orElseThrow();
  }

  /** After a full collection: the histogram ends with the total. */
  long liveHeapBytes() throws IOException {
    String[] words =
        output(
                JAVA_BIN.resolve("jcmd").toString(),
                Long.toString(process.pid()),
                "GC.class_histogram")
            .strip()
            .split("\\s+");
    return Long.parseLong(words[words.length - 1]);
  }

  private static String output(String... command) throws IOException {
    return new String(
        new ProcessBuilder(command).start().getInputStream().readAllBytes(),
        StandardCharsets.UTF_8);
  }

  @Override
  public void close() {
    channel.shutdownNow();
    var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    process.destroy();
    process.onExit().join();
  }
}
