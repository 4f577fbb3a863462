package io.ashlar.node.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.RangeSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the real tools on sparse image files. */
@Tag("kernel")
final class Ext4ToolsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private final Ext4Tools tools = new Ext4Tools(TIMEOUT);
  @TempDir Path folder;

  private Path image() {
    return folder.resolve("image");
  }

  private String sh(String script) throws IOException {
    return ChildProcess.require(TIMEOUT, List.of("sh", "-ec", "cd " + folder + "; " + script))
        .output();
  }

  private void format(String size) throws IOException {
    sh("truncate -s " + size + " image");
    ChildProcess.require(TIMEOUT, MkfsCommands.ext4(image(), Files.size(image()), 0));
    sh("seq 700000 >data; debugfs -w -R 'write data data' image");
  }

  private void assertIntact(long sizeBytes) throws IOException {
    assertThat(sh("e2fsck -fn image; debugfs -R 'cat data' image | cmp - data"))
        .contains("/" + sizeBytes / 4096 + " blocks");
  }

  /** pwrite64 writes blocks, and write updates fields of the superblock. */
  @ParameterizedTest
  @CsvSource({"pwrite64,5,320M", "write,1,320M", "pwrite64,5,16M"})
  void resizeIsKilledAtASystemCall(String call, int stride, String size) throws IOException {
    format(size);
    sh("truncate -s 2G image; cp image before");

    int nth = 1;
    for (; resizeIsKilled(call, nth); nth += stride) {
      assertThat(sh("tail -1 trace")).contains("SIGKILL");
      tools.check(image());
      tools.grow(image());
      assertIntact(2L << 30);
    }
    assertThat(nth).isGreaterThan(5);
  }

  private boolean resizeIsKilled(String call, int nth) throws IOException {
    sh("cp before image");
    return sh("strace -o trace -e inject=%s:signal=KILL:when=%d resize2fs image || echo killed"
            .formatted(call, nth))
        .contains("killed");
  }

  /** The new size still has one block group, so no backup superblock ever exists. */
  @Test
  void aResizeIsKilledWhileItWritesTheOnlySuperblock() throws IOException {
    format("16M");
    sh("truncate -s 100M image");
    tools.saveSuperblock(image());
    sh("cp image before");
    int nth = 1;
    for (; resizeIsKilled("write", nth); nth++) {
      tools.check(image());
      tools.grow(image());
      assertIntact(100 << 20);
    }
    assertThat(nth).isGreaterThan(5);
  }

  @Test
  void aHugeEmptyFileSystemTouchesFewPlaces() throws IOException {
    format("2T");
    RangeSet<Long> untouched = tools.untouchedRanges(image());
    assertThat(untouched.asRanges()).hasSizeBetween(100, 170);
    assertThat(
            untouched.asRanges().stream()
                .mapToLong(it -> it.upperEndpoint() - it.lowerEndpoint())
                .sum())
        .isGreaterThan(1950L << 30);
    long data = Long.parseLong(sh("debugfs -R 'bmap data 0' image").strip());
    assertThat(untouched.contains(data * 4096)).isFalse();
  }

  @Test
  void otherCorruptionIsLeftToTheOperator() throws IOException {
    format("320M");
    sh(
        "truncate -s 2G image; printf 'clri <2>\\n"
            + "ssv lastcheck 20200101\\n"
            + "ssv mtime now\\n"
            + "' | debugfs -w -f - image");
    assertThatThrownBy(() -> tools.grow(image())).hasMessageContaining("RUN fsck MANUALLY");
    assertThatThrownBy(() -> tools.check(image())).hasMessageContaining("RUN fsck MANUALLY");
  }

  @Test
  void offlineGrowthStopsBeforeItWouldMoveInodeTables() throws IOException {
    format("16M");
    sh("truncate -s 40G image");
    tools.grow(image());
    tools.grow(image());
    assertIntact(16L << 30);
    assertThat(tools.isAtGrowthLimit(image(), 40L << 30)).isTrue();
    assertThat(tools.isAtGrowthLimit(image(), 16L << 30)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(longs = {16, 129, 133, 954, 1025, 1155})
  void spaceThatTheToolsLeaveUnusedCausesNoResize(long mebibytes) throws IOException {
    format(mebibytes + "M");
    assertThat(tools.canGrowTo(image(), mebibytes << 20)).isFalse();
    long grown = (mebibytes + 128) << 20;
    assertThat(tools.canGrowTo(image(), grown)).isTrue();
    sh("truncate -s " + grown + " image");
    tools.grow(image());
    assertThat(tools.canGrowTo(image(), grown)).isFalse();
  }
}
