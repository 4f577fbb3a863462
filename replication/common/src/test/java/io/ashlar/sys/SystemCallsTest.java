package io.ashlar.sys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks our constants and struct layouts against the running kernel. */
@Tag("kernel")
final class SystemCallsTest {
  @TempDir Path folder;

  @Test
  @Timeout(60)
  void directWriteAndAsynchronousSyncWork() throws Exception {
    Path file = Files.createFile(folder.resolve("disk"));
    int fd =
        FileDescriptorIo.open(
            file.toString(), FileDescriptorIo.O_RDWR | FileDescriptorIo.O_DIRECT, 0);
    try (AsyncIo queue = AsyncIo.open().orElseThrow()) {
      ByteBuffer block = DirectMemory.allocateWithLead(0, 4096).put(0, (byte) 42);
      assertThat(FileDescriptorIo.write(fd, block, 0)).isZero();
      queue.prepare(AsyncIo.Operation.SYNC, fd, null, 0, 7);
      assertThat(queue.submit(0)).isEqualTo(1);
      while (queue.fetch() == 0) {
        Thread.sleep(5);
      }
      assertThat(queue.data(0)).isEqualTo(7);
      assertThat(queue.result(0)).isZero();
      assertThat(Files.readAllBytes(file)).startsWith(42);
    } finally {
      FileDescriptorIo.close(fd);
    }
  }

  @Test
  void commandRingWrapsAround() throws Exception {
    int fd = FileDescriptorIo.open("/dev/null", FileDescriptorIo.O_RDWR, 0); // accepts any command
    try (CommandRing ring = new CommandRing(4)) {
      for (long round = 0; round < 20; round++) {
        var _ = ring.prepare(fd, 0, round);
        ring.submit();
        Map<Long, Integer> results = new HashMap<>();
        assertThat(ring.poll(results::put)).isTrue();
        assertThat(ring.poll(results::put)).isFalse();
        assertThat(results).isEqualTo(Map.of(round, 0));
      }
    } finally {
      FileDescriptorIo.close(fd);
    }
  }

  @Test
  void netlinkResolvesFamiliesAndReportsErrors() throws Exception {
    GenericNetlink control = GenericNetlink.family("nlctrl");
    assertThatThrownBy(() -> control.request(3, new NetlinkAttributes()))
        .hasMessageContaining("errno " + Errno.EINVAL);
  }

  @Test
  void capabilityIsDroppedAndRestored() throws Exception {
    long before = effectiveCapabilities();
    Capabilities.withoutSysAdmin(
        () -> assertThat(effectiveCapabilities()).isEqualTo(before & ~(1L << 21)));
    assertThat(effectiveCapabilities()).isEqualTo(before);
  }

  private static long effectiveCapabilities() {
    try {
      String status = Files.readString(Path.of("/proc/thread-self/status"));
      return Long.parseLong(status.replaceAll("(?s).*CapEff:\\s*(\\w+).*", "$1"), 16);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @Test
  void ioFlusherExecutesTheCommandInTheSameProcess() throws Exception {
    Process process =
        new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-cp",
                System.getProperty("java.class.path"),
                IoFlusher.class.getName(),
                "/bin/bash",
                "-c",
                "printf '[%s]' $$ \"$@\"",
                "-",
                "a b",
                "")
            .start();
    assertThat(process.getInputStream()).hasContent("[" + process.pid() + "][a b][]");
  }
}
