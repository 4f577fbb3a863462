package io.ashlar.cli.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MemoryCheckTest {
  @Test
  void aSmallMachineWithLargeDisksIsToldItsHeap() {
    List<Long> disks = Collections.nCopies(8, 20_000_000_000_000L);
    assertThat(MemoryCheck.of(16L << 30, disks).result()).isEqualTo(Check.Result.ok);
    assertThat(MemoryCheck.of(4L << 30, disks).remedy()).contains("node.heap", "896m");
  }
}
