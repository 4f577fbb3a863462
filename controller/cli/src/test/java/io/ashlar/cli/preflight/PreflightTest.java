package io.ashlar.cli.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.cli.client.binding.Document;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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
    assertThat(HostChecks.space(Path.of("/dev/shm/new")).result()).isEqualTo(Check.Result.failed);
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

  @Test
  void oneNodeIsAChoiceButTwoNeedAWitness() {
    assertThat(ClusterChecks.nodeCount(1, 1).result()).isEqualTo(Check.Result.ok);
    assertThat(ClusterChecks.nodeCount(2, 2).remedy()).contains("witness");
    assertThat(ClusterChecks.nodeCount(3, 3).result()).isEqualTo(Check.Result.ok);
    assertThat(ClusterChecks.nodeCount(2, 3).result()).isEqualTo(Check.Result.warning);
  }

  private static NodeProbes.Result host(String hostIp, boolean portsFree, Check... more) {
    return new NodeProbes.Result(
        Stream.concat(
                Stream.of(Check.advised("", HostChecks.PORTS, portsFree, "", "")), Stream.of(more))
            .toList(),
        hostIp);
  }

  @Test
  void nodesTestTheAddressesThatTheirDaemonsWouldUse() {
    SortedMap<String, NodeProbes.Result> hosts = new TreeMap<>();
    hosts.put(
        "a",
        host(
            "10.0.0.1",
            true,
            Check.required("", NetworkChecks.ADDRESS, true, "fd00::1 on eth1, MTU 9000", "")));
    hosts.put(
        "b",
        host(
            "10.0.0.2",
            true,
            Check.required("", NetworkChecks.ADDRESS, false, "no address matches eth1", "")));
    hosts.put("c", new NodeProbes.Result(NodeProbes.parse("c", "exec format error"), "10.0.0.3"));
    assertThat(NodeProbes.networkArguments(hosts, List.of(7433, 7434, 7435))).isEmpty();

    hosts.put("d", host("10.0.0.4", true));
    assertThat(NodeProbes.networkArguments(hosts, List.of(7433, 7434, 7435)))
        .containsOnlyKeys("a", "d")
        .containsEntry("d", List.of("--peers=a=[fd00::1]:7434,d=10.0.0.4:7434"));

    hosts.put("d", host("10.0.0.4", false));
    assertThat(NodeProbes.networkArguments(hosts, List.of(7433, 7434, 7435)))
        .containsEntry("a", List.of("--peers=a=[fd00::1]:7438,d=10.0.0.4:7438"));
    assertThat(NodeProbes.networkArguments(hosts, List.of(9433, 9434, 9435)))
        .containsEntry("a", List.of("--peers=a=[fd00::1]:9438,d=10.0.0.4:9438"));
  }

  @Test
  void inALargeClusterNeighboursTestEachOther() {
    SortedMap<String, NodeProbes.Result> hosts = new TreeMap<>();
    IntStream.range(0, 50).forEach(it -> hosts.put("n" + it, host("10.0.0." + it, true)));
    Map<String, List<String>> tested = new HashMap<>();
    NodeProbes.networkArguments(hosts, List.of(7433, 7434, 7435))
        .forEach((node, arguments) ->
            tested.put(
                node,
                Stream.of(arguments.getFirst().replace("--peers=", "").split(","))
                    .map(it -> Peer.parse(it).name())
                    .toList()));

    assertThat(tested)
        .hasSize(50)
        .allSatisfy((node, peers) ->
            assertThat(peers)
                .hasSize(17)
                .contains(node)
                .allMatch(peer -> tested.get(peer).contains(node)));
  }
}
