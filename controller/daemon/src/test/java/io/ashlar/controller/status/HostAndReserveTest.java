package io.ashlar.controller.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.v1.Disk;
import io.ashlar.model.NodeId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class HostAndReserveTest {
  private static final NodeId NODE = new NodeId("node1");

  @Test
  void aShortHostIsAWarningWhereAKubeletWouldEvictPods() {
    Disk.Builder disk = Disk.newBuilder().setPath("/var/lib/ashlar/pool");
    assertThat(FillingFindings.ofHost(NODE, List.of(disk.build()))).isEmpty();

    disk.getHostShortageBuilder().setFreeBytes(8L << 30).setTotalBytes(100L << 30);
    assertThat(FillingFindings.ofHost(NODE, List.of(disk.build())).map(Finding::severity))
        .contains(Finding.Severity.INFO);

    disk.getHostShortageBuilder().setKubelet(true);
    Finding finding = FillingFindings.ofHost(NODE, List.of(disk.build())).orElseThrow();
    assertThat(finding.severity()).isEqualTo(Finding.Severity.WARNING);
    assertThat(finding.message()).contains("node1", "/var/lib/ashlar/pool", "8%", "evicts");
  }

  @Test
  void theIndexReserveOfAnEmptyPoolIsNoData() {
    long total = 3L << 30;
    long free = total / 270 * 256;
    long reserved =
        new Status.Capacity(total, free, 0, List.of(), Optional.empty()).reservedBytes();
    assertThat(total - free - reserved).isBetween(0L, 4096L);
    assertThat(new Status.Capacity(total, 0, 0, List.of(), Optional.empty()).reservedBytes())
        .isZero();
  }
}
