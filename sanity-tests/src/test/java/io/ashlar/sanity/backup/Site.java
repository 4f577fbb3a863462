package io.ashlar.sanity.backup;

import static io.ashlar.sanity.fixture.Checkout.shell;
import static io.ashlar.sanity.fixture.Mounts.attachAndMount;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.fixture.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A test cluster with an S3 server and backup schedules. */
public final class Site extends TestCluster {
  static final int MIB = 1 << 20;

  S3Server s3;

  private final Path work;

  public Site(Path work, String name, int nodes, String... options) throws Exception {
    super(work.resolve(name));
    assertThat(System.getenv("AWS_EC2_METADATA_DISABLED"))
        .as("set by deploy/dev/lib/scenario")
        .isEqualTo("true");
    this.work = work;
    boot(nodes, options);
  }

  /** Sites in one work directory see the same bucket. */
  void startS3() throws Exception {
    s3 = new S3Server(work.resolve("s3"), folder("switch.pid"), "10.77.0.200");
    onClose(s3::kill);
    s3.start();
  }

  /**
   * Gives the switch, which has no route to anywhere else, an address for servers. Returns the
   * command that enters its network.
   */
  List<String> serverNetwork(String address) throws Exception {
    String pid = Files.readString(folder("switch.pid")).split(" ")[0].strip();
    shell(
        "nsenter -t %s -n sh -ec 'ip link set lo up; ip address add %s/24 dev br0'", pid, address);
    return List.of("nsenter", "-t", pid, "-n");
  }

  /** Makes another site's server reachable at the same address, while both sites run. */
  void shareS3(Site other) throws Exception {
    s3 = other.s3;
    s3.relayTo(folder("switch.pid")).forEach(relay -> onClose(relay::destroy));
  }

  /** The target's prefix in the bucket is its name. */
  void target(String target, String options) throws Exception {
    ashlar(
        "backup target set %s s3://backups/%s --endpoint %s --region us-east-1 --secret %s %s",
        target, target, s3.http(), s3.credentials(), options);
  }

  void assertFails(String message, String format, Object... values) {
    assertThatThrownBy(() -> ashlar(format, values)).hasMessageContaining(message);
  }

  void schedule(String schedule, Map<String, ?> spec) throws Exception {
    put("/schedules/" + schedule, spec);
  }

  /** Faster than the command line, for set-up. */
  void put(String path, Map<String, ?> spec) throws Exception {
    JsonNode saved = request("PUT", path, spec);
    assertThat(saved.has("spec")).as("%s", saved).isTrue();
  }

  void unschedule(String schedule) throws Exception {
    request("DELETE", "/schedules/" + schedule, Map.of());
  }

  CsiVolume mount(String volume, String use, Map<String, String> secrets) throws Exception {
    CsiVolume found = CsiVolume.existing(this, field("/volumes/" + volume, "id"), use, secrets);
    return attachAndMount(found, "node1");
  }

  String onNode(String format, Object... values) throws Exception {
    return exec(Duration.ofMinutes(30), "node1", "sh", "-ec", format.formatted(values));
  }
}
