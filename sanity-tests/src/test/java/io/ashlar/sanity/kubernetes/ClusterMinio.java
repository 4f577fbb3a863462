package io.ashlar.sanity.kubernetes;

import io.ashlar.sanity.cluster.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** MinIO in the test cluster's network, which has no route to anywhere else. */
final class ClusterMinio {
  static final String ACCESS_KEY = "test";
  static final String SECRET_KEY = "test-secret";

  private final Kube kube;
  private final Path dir;
  private final String address;
  private final String tools;
  private Process process;

  /**
   * @param dir outlives the cluster
   */
  ClusterMinio(Kube kube, Path dir, int port) throws Exception {
    this.kube = kube;
    this.dir = Files.createDirectories(dir);
    address = "10.99.0.1:" + port;
    tools =
        Commands.run(
                600, List.of(kube.top().resolve("deploy/dev/lib/conda-tools").toString(), "minio"))
            .lines()
            .toList()
            .getLast();
  }

  String address() {
    return address;
  }

  void start(String... buckets) throws Exception {
    process =
        new ProcessBuilder(
                inside("minio", "server", "--address", address, dir.resolve("data").toString()))
            .redirectErrorStream(true)
            .redirectOutput(dir.resolve("log").toFile())
            .start();
    for (String bucket : buckets) {
      KubeWaits.await(
          kube,
          "MinIO has the bucket " + bucket,
          120,
          () -> !client("mb", "--ignore-existing", "s3/" + bucket).isEmpty());
    }
  }

  /** Creates the Secret {@code ashlar-backup}, with the server's credentials. */
  void createSecret() throws Exception {
    kube.apply(
        """
        apiVersion: v1
        kind: Secret
        metadata: {name: ashlar-backup}
        stringData: {AWS_ACCESS_KEY_ID: %s, AWS_SECRET_ACCESS_KEY: %s}
        """
            .formatted(ACCESS_KEY, SECRET_KEY));
  }

  /** Runs {@code mc}, which knows the server as {@code s3}. */
  String client(String... arguments) throws Exception {
    return Commands.run(120, inside("mc", arguments));
  }

  void stop() throws InterruptedException {
    if (process != null) {
      process.destroyForcibly().waitFor();
    }
  }

  /** Without the caller's environment, which may name proxies or credentials. */
  private List<String> inside(String program, String... arguments) throws IOException {
    return Stream.concat(
            Stream.of(
                "nsenter",
                "-t",
                Files.readString(kube.controlPidFile()).split(" ", 2)[0],
                "-n",
                "env",
                "-i",
                "PATH=/usr/bin:/bin",
                "HOME=" + dir,
                "MINIO_ROOT_USER=" + ACCESS_KEY,
                "MINIO_ROOT_PASSWORD=" + SECRET_KEY,
                "MINIO_UPDATE=off",
                "MINIO_CALLHOME_ENABLE=off",
                "MINIO_BROWSER=off",
                "MC_UPDATE=off",
                "MC_HOST_s3=http://%s:%s@%s".formatted(ACCESS_KEY, SECRET_KEY, address),
                tools + "/" + program),
            Stream.of(arguments))
        .toList();
  }
}
