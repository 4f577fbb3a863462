package io.ashlar.controller.metadata;

import java.io.File;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Real etcd members on loopback that can be killed, paused and started again. The program is found
 * in the folder that the variable ASHLAR_KUBERNETES_BIN names.
 */
public final class EtcdServers implements AutoCloseable {
  private static final long UP_SECONDS = 60;

  private record Member(String name, int clientPort, int peerPort) {
    URI client() {
      return URI.create("http://127.0.0.1:" + clientPort);
    }

    String peer() {
      return "http://127.0.0.1:" + peerPort;
    }
  }

  private final Path folder;
  private final List<Member> members;
  private final List<Process> processes = new ArrayList<>();

  public EtcdServers(Path folder, int count) throws IOException, InterruptedException {
    this.folder = folder;
    List<Integer> ports = freePorts(2 * count);
    this.members =
        IntStream.range(0, count)
            .mapToObj(i -> new Member("etcd" + i, ports.get(2 * i), ports.get(2 * i + 1)))
            .toList();
    for (int i = 0; i < count; i++) {
      processes.add(run(i));
    }
    awaitHealth();
  }

  /** The programs that {@code sanity-tests/kubernetes/lib/tools} builds. */
  public static Path program(String name) {
    String folder = System.getenv("ASHLAR_KUBERNETES_BIN");
    if (folder == null) {
      throw new IllegalStateException(
          "ASHLAR_KUBERNETES_BIN is not set: want the folder that sanity-tests/kubernetes/lib/tools"
              + " prints");
    }
    return Path.of(folder, name);
  }

  /** All different: each is held until the last one is found. */
  public static List<Integer> freePorts(int count) throws IOException {
    List<ServerSocket> sockets = new ArrayList<>();
    try {
      for (int i = 0; i < count; i++) {
        sockets.add(new ServerSocket(0));
      }
      return sockets.stream().map(ServerSocket::getLocalPort).toList();
    } finally {
      for (ServerSocket socket : sockets) {
        socket.close();
      }
    }
  }

  private Process run(int index) throws IOException {
    Member self = members.get(index);
    String all =
        members.stream()
            .map(member -> member.name() + "=" + member.peer())
            .collect(Collectors.joining(","));
    return new ProcessBuilder(
            program("etcd").toString(),
            "--name=" + self.name(),
            "--data-dir=" + folder.resolve(self.name()),
            "--listen-client-urls=" + self.client(),
            "--advertise-client-urls=" + self.client(),
            "--listen-peer-urls=" + self.peer(),
            "--initial-advertise-peer-urls=" + self.peer(),
            "--initial-cluster=" + all,
            "--log-level=warn")
        .redirectErrorStream(true)
        .redirectOutput(
            ProcessBuilder.Redirect.appendTo(new File(folder + "/" + self.name() + ".log")))
        .start();
  }

  public List<URI> endpoints() {
    return members.stream().map(Member::client).toList();
  }

  public int count() {
    return members.size();
  }

  public void kill(int index) throws InterruptedException {
    processes.get(index).destroyForcibly().waitFor();
  }

  /** After {@link #kill}; does not wait until it serves. */
  public void start(int index) throws IOException {
    processes.set(index, run(index));
  }

  /** Stops it in the middle of whatever it does (SIGSTOP); its sockets stay open. */
  public void pause(int index) throws IOException, InterruptedException {
    signal(index, "STOP");
  }

  public void resume(int index) throws IOException, InterruptedException {
    signal(index, "CONT");
  }

  private void signal(int index, String name) throws IOException, InterruptedException {
    String pid = Long.toString(processes.get(index).pid());
    if (new ProcessBuilder("kill", "-" + name, pid).start().waitFor() != 0) {
      throw new IOException("cannot signal " + pid);
    }
  }

  /** Waits until every member answers that most of them agree. */
  public void awaitHealth() throws IOException, InterruptedException {
    long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(UP_SECONDS);
    for (Member member : members) {
      while (!isHealthy(member)) {
        if (System.nanoTime() > until) {
          throw new IOException(
              "etcd does not come up: see " + folder + "/" + member.name() + ".log");
        }
        Thread.sleep(50);
      }
    }
  }

  private static boolean isHealthy(Member member) throws InterruptedException {
    try {
      HttpRequest health = HttpRequest.newBuilder(member.client().resolve("/health")).build();
      return ask(health).statusCode() == 200;
    } catch (IOException notUp) {
      return false;
    }
  }

  /** Forgets all versions before this one, as etcd does every now and then where it is told to. */
  public void compact(long revision) throws IOException, InterruptedException {
    HttpResponse<String> answer =
        ask(
            HttpRequest.newBuilder(members.getFirst().client().resolve("/v3/kv/compaction"))
                .timeout(Duration.ofSeconds(10))
                .POST(
                    HttpRequest.BodyPublishers.ofString(
                        "{\"revision\":\"" + revision + "\",\"physical\":true}"))
                .build());
    if (answer.statusCode() != 200) {
      throw new IOException("etcd does not compact: " + answer.body());
    }
  }

  private static HttpResponse<String> ask(HttpRequest request)
      throws IOException, InterruptedException {
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(request, HttpResponse.BodyHandlers.ofString());
    }
  }

  @Override
  public void close() {
    processes.forEach(Process::destroyForcibly);
  }
}
