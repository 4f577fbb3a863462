package io.ashlar.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LoadGeneratorTest {
  @TempDir Path folder;

  @Test
  void measuresABlankDeviceAndRefusesOneWithData() throws Exception {
    Path device = Files.write(folder.resolve("device"), new byte[2 << 20]);
    List<BenchProgress> reports = new CopyOnWriteArrayList<>();
    LoadGenerator.run(device, Duration.ofMillis(10), reports::add);
    BenchProgress last = reports.getLast();
    assertThat(last.phase()).isEqualTo(BenchProgress.Phase.FINISHED);
    assertThat(last.results())
        .hasSize(6)
        .allMatch(it -> it.bytesPerSecond() > 0 && it.p99Micros() >= it.p50Micros());
    assertThat(BenchProgress.parse(last.toLine())).contains(last);
    assertThat(BenchProgress.parse("WARNING: something")).isEmpty();

    byte[] written = Files.readAllBytes(device);
    assertThatThrownBy(() -> LoadGenerator.run(device, Duration.ZERO, _ -> {}))
        .hasMessageContaining("holds data");
    assertThat(Files.readAllBytes(device)).isEqualTo(written);
  }
}
