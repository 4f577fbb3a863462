package io.ashlar.node.frontend.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.block.BlockDevice;
import io.ashlar.model.VolumeId;
import io.ashlar.node.frontend.DeviceSpec;
import io.ashlar.node.loop.PerLoop;
import io.ashlar.sys.DeviceNodes;
import io.grpc.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which devices a restarted daemon takes over. The driver is a fake; mknod needs root. */
@Tag("kernel")
final class DriverFrontEndKernelTest {
  private static final VolumeId VOLUME = new VolumeId("vol-1");

  /** Reserved for local and experimental use. */
  private static final int MAJOR = 60;

  @TempDir Path folder;
  private final Random tokens = new Random(1);
  private final Map<Long, Integer> kernel = new HashMap<>();
  private final List<Integer> resumed = new ArrayList<>();
  private int created;
  private boolean failing;

  private record FakeServer(int index, Map<Long, Integer> kernel, BlockDriver driver, DeviceId id)
      implements BlockDriver.Server {
    @Override
    public boolean isConnected() {
      return kernel.containsKey(id.token());
    }

    @Override
    public void resize(long sizeBytes) {
      throw new AssertionError("the size is unchanged");
    }

    @Override
    public void remove() throws IOException {
      driver.remove(id, index);
    }
  }

  private final class FakeDriver implements BlockDriver {
    @Override
    public Map<Long, Integer> list() {
      return Map.copyOf(kernel);
    }

    @Override
    public SysfsDisk disk(int index) {
      return new SysfsDisk(folder.resolve("fake" + index));
    }

    @Override
    public Server create(DeviceId id, DeviceSpec spec, BlockDevice target) throws IOException {
      Path sysfs = disk(++created).directory();
      Files.createDirectories(sysfs.resolve("queue"));
      Files.writeString(sysfs.resolve("dev"), MAJOR + ":" + created);
      Files.writeString(sysfs.resolve("size"), "2048");
      kernel.put(id.token(), created);
      failIfAsked();
      return new FakeServer(created, kernel, this, id);
    }

    @Override
    public Optional<Server> resume(DeviceId id, int index, BlockDevice target) {
      resumed.add(index);
      return Optional.of(new FakeServer(index, kernel, this, id));
    }

    @Override
    public void remove(DeviceId id, int index) throws IOException {
      failIfAsked();
      kernel.remove(id.token());
    }

    private void failIfAsked() throws IOException {
      if (failing) {
        throw new IOException("interrupted");
      }
    }
  }

  private DriverFrontEnd newProcess() {
    return new DriverFrontEnd(
        new FakeDriver(),
        folder.resolve("records"),
        folder.resolve("dev"),
        PerLoop.single(Runnable::run),
        tokens::nextLong);
  }

  private Path attach(long generation) throws IOException {
    return newProcess()
        .attach(
            new DeviceSpec(
                VOLUME, generation, 1 << 20, 4096, false, new StalledVolume(), Runnable::run))
        .devicePath();
  }

  private void assertReplacedBy(long generation) throws IOException {
    failing = false;
    assertThat(newProcess().generations(VOLUME)).doesNotContain(generation);
    assertThat(DeviceNodes.numberOf(attach(generation)).minor()).isEqualTo(2);
    assertThat(resumed).isEmpty();
    assertThat(kernel.values()).containsExactly(2);
    assertThat(new DeviceRecords(folder.resolve("records")).all()).hasSize(1);
  }

  @Test
  void takesOverTheSameGenerationEvenInAnEmptyDev() throws IOException {
    Files.delete(attach(1));
    assertThat(newProcess().generations(VOLUME)).containsExactly(1L);
    assertThat(DeviceNodes.numberOf(attach(1)).minor()).isEqualTo(1);
    assertThat(resumed).containsExactly(1);
  }

  @Test
  void replacesAnOlderGeneration() throws IOException {
    attach(1);
    assertReplacedBy(2);
  }

  @Test
  void replacesAnUnfinishedDevice() throws IOException {
    failing = true;
    assertThatThrownBy(() -> attach(1)).hasMessage("interrupted");
    assertReplacedBy(1);
  }

  @Test
  void neverRevivesARevokedDevice() throws IOException {
    attach(1);
    failing = true;
    assertThatThrownBy(() -> newProcess().abandon(VOLUME)).hasMessage("interrupted");
    assertThat(newProcess().volumesToSweep()).containsExactly(VOLUME);
    assertReplacedBy(1);
  }

  @Test
  void neverRevivesADeviceThatAnOlderReleaseReplaced() throws IOException {
    DeviceNodes.ensureBlock(attach(1), new DeviceNodes.DeviceNumber(MAJOR, 99));
    assertReplacedBy(1);
  }

  @Test
  void forgetsTheDevicesOfAnEarlierBoot() throws IOException {
    attach(1);
    kernel.clear();
    assertReplacedBy(1);
  }
}
