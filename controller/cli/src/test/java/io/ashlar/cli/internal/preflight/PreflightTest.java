package io.ashlar.cli.internal.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.cli.internal.client.binding.Document;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PreflightTest {
  @Test
  void versionsCompareNumerically() {
    assertThat(List.of("6.9", "6.12.1-aws", "v7.0.0")).allMatch(it -> Check.isAtLeast(it, 6, 9));
    assertThat(List.of("6.8.99", "5.15.0", "", "x")).noneMatch(it -> Check.isAtLeast(it, 6, 9));
  }

  @Test
  void aPortInUseIsReported() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThat(HostChecks.ports(List.of(taken.getLocalPort())).result())
          .isEqualTo(Check.Result.warning);
    }
  }

  @Test
  void aProbesResultIsReadFromItsLog() {
    Check failed = Check.required("this machine", "fuse", false, "missing", "Load it.");
    String json = Document.listOfRecords(List.of(failed)).toJson();
    assertThat(NodeProbes.parse("n1", "ashlar: failed\n" + json + "Fix it.\n"))
        .containsExactly(failed.about("n1"));
    assertThat(NodeProbes.parse("n1", "exec format error").getFirst().detail())
        .contains("did not run: exec format error");
  }

  @Test
  void thePoolMustLeaveRoomAboveTheKubeletsEvictionThreshold() {
    assertThat(HostChecks.space(17L << 30, 20L << 30).result()).isEqualTo(Check.Result.warning);
    assertThat(HostChecks.space(80L << 30, 500L << 30).result()).isEqualTo(Check.Result.warning);
    assertThat(HostChecks.space(30L << 30, 50L << 30).result()).isEqualTo(Check.Result.ok);
  }

  @Test
  void spotNodesAreNoStorageNodes() throws Exception {
    JsonNode regular = new ObjectMapper().readTree("{}");
    JsonNode spot =
        new ObjectMapper()
            .readTree("{\"metadata\": {\"labels\": {\"cloud.google.com/gke-spot\": \"true\"}}}");
    assertThat(ClusterChecks.storageNodes(List.of(regular, regular, spot)).result())
        .isEqualTo(Check.Result.warning);
    assertThat(ClusterChecks.storageNodes(List.of(regular, regular, regular, spot)).result())
        .isEqualTo(Check.Result.ok);
  }
}
