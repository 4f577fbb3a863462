package io.ashlar.node.backup;

import static io.ashlar.model.Blocks.BLOCK_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.backup.ScratchFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OverlayTest {
  @Test
  void unalignedWritesCoverTheSource(@TempDir Path scratch) {
    Random random = new Random(1);
    byte[] source = new byte[200 * BLOCK_BYTES];
    random.nextBytes(source);
    ByteBuffer expected = ByteBuffer.wrap(source.clone());
    try (Overlay overlay =
        new Overlay(
            (first, count, sink) ->
                sink.write(
                    first, ByteBuffer.wrap(source, (int) first * BLOCK_BYTES, count * BLOCK_BYTES)),
            new ScratchFile(scratch))) {
      for (int round = 0; round < 100; round++) {
        byte[] data = new byte[512 * random.nextInt(1, 24)];
        random.nextBytes(data);
        int offset = 512 * random.nextInt(1500);
        overlay.write(offset, ByteBuffer.wrap(data));
        expected.put(offset, data);
        offset = 512 * random.nextInt(1500);
        assertThat(overlay.read(offset, 3 * data.length))
            .isEqualTo(expected.slice(offset, 3 * data.length));
      }
      assertThat(scratch).isEmptyDirectory();
    }
  }
}
