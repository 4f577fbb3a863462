package io.ashlar.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.protocol.Timing;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class NodeOptionsTest {
  private static NodeConfig parse(String... arguments) {
    NodeOptions options = new NodeOptions();
    List<String> all = new ArrayList<>(List.of("--node-id=n1", "--csi-endpoint=unix:///n.sock"));
    all.addAll(List.of(arguments));
    new CommandLine(options).parseArgs(all.toArray(String[]::new));
    return options.config();
  }

  /** Nobody is left without TLS because he has not thought of it. */
  @Test
  void plainTextHasToBeAskedFor() {
    assertThat(parse("--plain-text").tls()).isEmpty();
    assertThat(parse("--tls-ca=ca", "--tls-token=token").tls()).isPresent();
    assertThatThrownBy(NodeOptionsTest::parse).hasMessageContaining("ashlar node token");
    assertThatThrownBy(() -> parse("--plain-text", "--tls-ca=ca", "--tls-token=token"))
        .hasMessageContaining("contradict");
    assertThatThrownBy(() -> parse("--tls-ca=ca")).hasMessageContaining("go together");
  }

  @Test
  void resyncConcurrencyIsBoundedByDefault() {
    assertThat(parse("--plain-text").timing().resyncConcurrency()).isEqualTo(4);
    assertThat(parse("--plain-text", "--resync-concurrency=2", "--resync-rate=1M").timing())
        .extracting(Timing::resyncConcurrency, Timing::resyncExtentsPerSecond)
        .containsExactly(2, 4L);
    assertThatThrownBy(() -> parse("--plain-text", "--resync-concurrency=-1"))
        .hasMessageContaining("--resync-concurrency -1");
  }

  @Test
  void disksAreBalancedUnlessThatIsTurnedOff() {
    assertThat(parse("--plain-text").disks().balanceRate()).isEqualTo(64 << 20);
    assertThat(parse("--plain-text", "--balance-rate=0").disks().balanceRate()).isZero();
  }

  @Test
  void busyPollingCanBeDisabled() {
    assertThat(parse("--plain-text").scheduling().busyPolling()).isTrue();
    assertThat(parse("--plain-text", "--busy-polling=false").scheduling().busyPolling()).isFalse();
  }

  @Test
  void aTimingThatThereIsNotIsRefused() {
    assertThatThrownBy(() -> parse("--plain-text", "--timing=faster"))
        .hasMessageContaining("faster");
    assertThatThrownBy(() -> parse("--plain-text", "--resync-rate=-5")).hasMessageContaining("-5");
  }

  @Test
  void aStorageNetworkIsOptionalAndValidated() {
    assertThat(parse("--plain-text").storageNetwork()).isEmpty();
    assertThat(parse("--plain-text", "--storage-network=").storageNetwork()).isEmpty();
    assertThat(parse("--plain-text", "--storage-network=fd00::/64,eth1").storageNetwork())
        .isPresent();
    assertThatThrownBy(() -> parse("--plain-text", "--storage-network=10.0.0/24"))
        .hasMessageContaining("want a CIDR range");
  }

  @Test
  void aComputeOnlyNodeGetsNoDiskButKeepsOneThatItHas(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("disk");
    String disk = "--disk=" + file;
    assertThat(parse("--plain-text", disk, "--compute-only-nodes=n10").disks().paths())
        .containsExactly(file);
    assertThat(parse("--plain-text", disk, "--compute-only-nodes=n0,n1").disks().paths()).isEmpty();

    Files.createFile(file);
    assertThat(parse("--plain-text", disk, "--compute-only-nodes=n1").disks().paths())
        .containsExactly(file);
  }

  @Test
  void anyNodeNameWorksAsATag() {
    assertThat(List.of("kind-control-plane", "kind-control-plane2", "a.b", "n".repeat(253)))
        .map(name -> parse("--plain-text", "--tag=" + name).tag())
        .doesNotHaveDuplicates();
    assertThat(parse("--plain-text", "--tag=sixteen-chars-ok").tag()).isEqualTo("sixteen-chars-ok");
    assertThatThrownBy(() -> parse("--plain-text", "--tag=a@b")).hasMessageContaining("--tag");
  }
}
