package io.ashlar.node.frontend.fuse;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What others have bound on the machine. */
final class LoopDevicesTest {
  /** Without a locale, as in a container, that is every name with a letter beyond ASCII. */
  @Test
  void aFileOfOthersMayHaveANameThatIsNoPathToUs() {
    LoopDevices.Loop loop = new LoopDevices.Loop(1, "/home/m\ud800ller/disk.img");
    assertThat(loop.fileName()).isEqualTo("disk.img");
  }

  /** A directory stands for a bound device: like the kernel, mkdir admits only the first. */
  @Test
  void concurrentBindsNeverChooseTheSameDevice(@TempDir Path devices) throws Exception {
    AtomicInteger asked = new AtomicInteger();
    Callable<LoopDevices.Loop> bind =
        () ->
            LoopDevices.bindFree(
                Path.of("volume"),
                () -> {
                  asked.incrementAndGet();
                  return devices.toFile().list().length;
                },
                loop ->
                    List.of(
                        "sh",
                        "-c",
                        "mkdir $0 || { echo busy >&2; exit 1; }",
                        devices + "/" + loop.index()));
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (Future<LoopDevices.Loop> bound : threads.invokeAll(Collections.nCopies(30, bind))) {
        assertThat(bound.get().index()).isLessThan(30);
      }
    }
    assertThat(asked).hasValue(30);
  }
}
