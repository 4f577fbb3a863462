package io.ashlar.sanity.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.cluster.Commands;
import io.ashlar.sanity.cluster.DevCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * SeaweedFS in the network namespace of a test cluster's switch, which has no route to anywhere
 * else.
 */
final class S3Server {
  static final String ADDRESS = "10.77.0.200";
  static final String HTTP = "http://" + ADDRESS + ":8333";
  static final String HTTPS = "https://" + ADDRESS + ":8443";

  private final Path tools = Path.of(System.getProperty("ashlar.s3tools"));
  private final Path dir;
  private final String namespace;
  private Process process;

  /**
   * @param dir outlives the cluster
   */
  S3Server(Path dir, DevCluster cluster) throws Exception {
    this.dir = Files.createDirectories(dir);
    namespace = Files.readString(cluster.folder("switch.pid")).split(" ")[0];
    run("ip link set lo up && ip address add %s/24 dev br0".formatted(ADDRESS));
    run(
        "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=s3 -addext subjectAltName=IP:%s -keyout %s/key.pem -out %s"
            .formatted(ADDRESS, dir, certificate()));
    Files.writeString(credentials(), "AWS_ACCESS_KEY_ID=test\nAWS_SECRET_ACCESS_KEY=test-secret\n");
    Files.writeString(
        dir.resolve("s3.json"),
        """
        {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
          "credentials": [{"accessKey": "test", "secretKey": "test-secret"}]}]}
        """);
    Files.writeString(
        dir.resolve("rclone.conf"),
        """
        [s3]
        type = s3
        provider = SeaweedFS
        env_auth = false
        access_key_id = test
        secret_access_key = test-secret
        region = us-east-1
        endpoint = %s
        """
            .formatted(HTTP));
  }

  Path credentials() {
    return dir.resolve("credentials");
  }

  Path certificate() {
    return dir.resolve("cert.pem");
  }

  void start() throws Exception {
    String command =
        """
        exec %s/weed server -dir=. -ip=%s -master.telemetry=false -master.peers=none \
          -master.volumeSizeLimitMB=4096 -volume.max=64 -volume.minFreeSpace=100MiB \
          -s3 -s3.config=s3.json -s3.port.iceberg=0 \
          -s3.port.https=8443 -s3.cert.file=cert.pem -s3.key.file=key.pem >>log 2>&1
        """
            .formatted(tools, ADDRESS);
    process = new ProcessBuilder(inside(command)).directory(dir.toFile()).start();
    Site.await(
        "SeaweedFS stores objects",
        () -> {
          assertThat(process.isAlive()).as(Files.readString(dir.resolve("log"))).isTrue();
          run("curl -s -m 5 " + HTTP);
          rclone("copyto -I %s s3:backups/probe".formatted(certificate()));
          return true;
        });
  }

  void kill() throws InterruptedException {
    if (process != null) {
      process.destroyForcibly().waitFor();
    }
  }

  String rclone(String arguments) throws Exception {
    return run(
        "%s/rclone -q --config %s/rclone.conf --retries 1 --low-level-retries 2 %s"
            .formatted(tools, dir, arguments));
  }

  /** The objects below a path, in rclone's notation. */
  List<String> list(String path) throws Exception {
    return rclone("lsf -R --files-only " + path).lines().map(it -> path + "/" + it).toList();
  }

  private String run(String script) throws Exception {
    return Commands.run(1800, inside(script));
  }

  /** Without the caller's environment, which may name proxies or credentials. */
  private List<String> inside(String script) {
    return List.of(
        "nsenter",
        "-t",
        namespace,
        "-n",
        "env",
        "-i",
        "PATH=" + System.getenv("PATH"),
        "HOME=" + dir,
        "AWS_EC2_METADATA_DISABLED=true",
        "sh",
        "-c",
        script);
  }
}
