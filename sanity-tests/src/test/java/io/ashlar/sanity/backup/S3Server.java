package io.ashlar.sanity.backup;

import static io.ashlar.sanity.fixture.Checkout.locate;
import static io.ashlar.sanity.fixture.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.cluster.Commands;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * SeaweedFS in the network namespace of a test cluster's switch, which has no route to anywhere
 * else.
 */
public final class S3Server {
  private final Path tools = locate("deploy/dev/lib/s3-tools");
  private final Path dir;
  private final String namespace;
  private final String address;
  private Process process;

  /**
   * @param dir outlives the cluster
   * @param pidFile of a process in the namespace that has the cluster's bridge
   * @param address a free one on that bridge
   */
  public S3Server(Path dir, Path pidFile, String address) throws Exception {
    this.address = address;
    this.dir = Files.createDirectories(dir);
    namespace = Files.readString(pidFile).split(" ")[0];
    run("ip link set lo up && ip address add %s/24 dev br0".formatted(address));
    run(
        "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=s3 -addext subjectAltName=IP:%s -keyout %s/key.pem -out %s"
            .formatted(address, dir, certificate()));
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
            .formatted(http()));
  }

  String http() {
    return "http://" + address + ":8333";
  }

  public String https() {
    return "https://" + address + ":8443";
  }

  public Path credentials() {
    return dir.resolve("credentials");
  }

  public Path certificate() {
    return dir.resolve("cert.pem");
  }

  public void start() throws Exception {
    // Its components connect through sockets with fixed names in /tmp, so a second server would
    // take them over. The program is opened first, because it may be below /tmp too.
    String command =
        """
        exec unshare --mount sh -ec 'mount --bind . /tmp; cd /tmp; exec /dev/fd/3 "$@"' weed \
          3<%s/weed server -dir=. -ip=%s -master.telemetry=false -master.peers=none \
          -master.volumeSizeLimitMB=4096 -volume.max=64 -volume.minFreeSpace=100MiB \
          -s3 -s3.config=s3.json -s3.port.iceberg=0 -metricsPort=9324 \
          -s3.port.https=8443 -s3.cert.file=cert.pem -s3.key.file=key.pem >>log 2>&1
        """
            .formatted(tools, address);
    process = new ProcessBuilder(inside(command)).directory(dir.toFile()).start();
    await(
        "SeaweedFS stores objects",
        () -> {
          assertThat(process.isAlive()).as(Files.readString(dir.resolve("log"))).isTrue();
          run("curl -s -m 5 " + http());
          rclone("copyto -I %s s3:backups/probe".formatted(certificate()));
          return true;
        });
  }

  /** Forwards plain HTTP from another cluster's bridge, through a Unix socket. */
  List<Process> relayTo(Path pidFile) throws Exception {
    String other = Files.readString(pidFile).split(" ")[0];
    Path socket = dir.resolve("relay.sock");
    String there =
        "ip link set lo up && ip address add %1$s/24 dev br0 && exec socat TCP-LISTEN:8333,bind=%1$s,fork,backlog=64 UNIX:%2$s"
            .formatted(address, socket);
    return List.of(
        new ProcessBuilder(
                inside(
                    "exec socat UNIX-LISTEN:%s,fork,backlog=64 TCP:%s:8333"
                        .formatted(socket, address)))
            .start(),
        new ProcessBuilder("nsenter", "-t", other, "-n", "sh", "-c", there).start());
  }

  public void kill() throws InterruptedException {
    if (process != null) {
      process.destroyForcibly().waitFor();
    }
  }

  String rclone(String arguments) throws Exception {
    return run(
        "%s/rclone -q --config %s/rclone.conf --retries 1 --low-level-retries 2 %s"
            .formatted(tools, dir, arguments));
  }

  /** How many S3 requests it has served since its start. */
  long requests() throws Exception {
    return run("curl -fsS http://%s:9324/metrics".formatted(address))
        .lines()
        .filter(it -> it.startsWith("SeaweedFS_s3_request_total{"))
        .mapToLong(it -> (long) Double.parseDouble(it.substring(it.lastIndexOf(' ') + 1)))
        .sum();
  }

  /** The objects below a path, in rclone's notation. */
  public List<String> list(String path) throws Exception {
    return rclone("lsf -R --files-only " + path).lines().map(it -> path + "/" + it).toList();
  }

  /** Runs a shell script where the server is reachable. */
  String run(String script) throws Exception {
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
