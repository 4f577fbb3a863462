package io.ashlar.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.v1.NetworkReport;
import io.ashlar.progress.DependencyProblem;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StorageHealthTest {
  private static final NetworkReport ALONE = NetworkReport.getDefaultInstance();
  private static final NetworkReport CUT_OFF =
      NetworkReport.newBuilder().addUnreachablePeers("node2").build();
  private static final NetworkReport ONE_PEER_DOWN =
      CUT_OFF.toBuilder().setReachesPeer(true).build();

  private static List<String> entries(int working, int lost, NetworkReport network) {
    return new StorageHealth(working, lost, List.of(), network)
        .response().getBackendHealthList().stream()
            .map(it -> it.getStatus() + " " + it.getReason())
            .toList();
  }

  @Test
  void storageIsUnreachableOnlyWithoutDisksAndPeers() {
    assertThat(entries(1, 0, ALONE)).isEmpty();
    assertThat(entries(0, 0, ONE_PEER_DOWN)).isEmpty();
    assertThat(entries(0, 1, ONE_PEER_DOWN)).containsExactly("STORAGE_DEGRADED DiskFailed");
    assertThat(entries(1, 0, CUT_OFF)).containsExactly("STORAGE_DEGRADED PeersUnreachable");
    assertThat(entries(0, 0, CUT_OFF)).contains("STORAGE_UNREACHABLE NoStorage");
    assertThat(entries(0, 1, ALONE)).contains("STORAGE_UNREACHABLE NoStorage");
  }

  @Test
  void manyDisksMakeOneEntryWithinTheLimitOfKubernetes() {
    DependencyProblem hung =
        new DependencyProblem(
            DependencyProblem.Kind.DISK,
            "/dev/sdb",
            DependencyProblem.Condition.STALLED,
            Duration.ofSeconds(20),
            "",
            "");
    var health = new StorageHealth(60, 0, Collections.nCopies(60, hung), ALONE).response();
    assertThat(health.getBackendHealthCount()).isOne();
    assertThat(health.getBackendHealth(0).getMessage())
        .startsWith("/dev/sdb has made no progress")
        .hasSizeLessThan(1024);
  }
}
