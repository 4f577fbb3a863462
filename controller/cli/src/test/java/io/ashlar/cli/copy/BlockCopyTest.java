package io.ashlar.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.cli.view.ProgressLine;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On files. MigrationScenarioTest uses devices. */
final class BlockCopyTest {
  private static final int BLOCK = 4096;

  @TempDir Path folder;

  @Test
  void anyDifferenceIsCopiedAndTheRestOfTheTargetIsKept() throws Exception {
    for (int seed = 0; seed < 10; seed++) {
      Random random = new Random(seed);
      byte[] source = new byte[BLOCK * (1 + random.nextInt(2500))];
      random.nextBytes(source);
      byte[] expected = Arrays.copyOf(source, source.length + BLOCK * random.nextInt(3));
      byte[] target = expected.clone();
      for (int i = 0; i < 1 << seed; i++) {
        target[i == 0 ? source.length - 1 : random.nextInt(source.length)]++;
      }
      assertThat(Arrays.mismatch(copy(source, target), expected)).as("seed %d", seed).isEqualTo(-1);
    }
  }

  @Test
  void aSmallerTargetIsRefused() {
    assertThatThrownBy(() -> copy(new byte[2 * BLOCK], new byte[BLOCK]))
        .hasMessageContaining("--size 8192");
  }

  private byte[] copy(byte[] source, byte[] target) throws IOException {
    Path to = Files.write(folder.resolve("target"), target);
    new BlockCopy(
            Files.write(folder.resolve("source"), source),
            to,
            new ProgressLine(new PrintWriter(new StringWriter())))
        .copy();
    return Files.readAllBytes(to);
  }
}
