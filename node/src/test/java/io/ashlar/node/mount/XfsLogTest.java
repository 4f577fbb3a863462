package io.ashlar.node.mount;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * The cases that a kernel cannot be made to write at will. {@code XfsGrowthKernelTest} has its
 * logs.
 */
final class XfsLogTest {
  private static final int SECTORS = 32;
  private static final int SECTOR = XfsLog.SECTOR_BYTES;
  private static final XfsGeometry GROWN = new XfsGeometry(new UUID(1, 2), 4096, 100, 950, 10);

  private final ByteBuffer log = ByteBuffer.allocate(SECTORS * SECTOR);
  private long head;

  private static ByteBuffer superblock() {
    ByteBuffer superblock = ByteBuffer.allocate(128).putInt(0, 0x58465342).putInt(4, 4096);
    GROWN.writeTo(superblock.putLong(32, 1).putLong(40, 2).putInt(84, 100));
    return superblock;
  }

  private static ByteBuffer operation(int flags, ByteBuffer data) {
    return ByteBuffer.allocate(12 + data.remaining())
        .putInt(77)
        .putInt(data.remaining())
        .putInt(0x69 << 24 | flags << 16)
        .put(data)
        .flip();
  }

  private void append(ByteBuffer... operations) {
    ByteBuffer body = ByteBuffer.allocate(4 * SECTOR);
    for (ByteBuffer operation : operations) {
      body.put(operation);
    }
    int cycle = 1 + (int) (head / SECTORS);
    ByteBuffer header = log.slice((int) (head % SECTORS) * SECTOR, SECTOR);
    header.putInt(0xfeedbabe).putInt(cycle).putInt(2).putInt(body.position());
    header.putInt(cycle).putInt((int) (head++ % SECTORS));
    header.putInt(40, operations.length).putInt(320, 32 << 10);
    for (int i = 0; i * SECTOR < body.position(); i++, head++) {
      int at = (int) (head % SECTORS) * SECTOR;
      header.putInt(44 + 4 * i, body.getInt(i * SECTOR));
      log.put(at, body, i * SECTOR, SECTOR).putInt(at, 1 + (int) (head / SECTORS));
    }
  }

  private void appendGrowth(int paddingBytes, int splitAt) {
    append(
        operation(0, ByteBuffer.allocate(paddingBytes)),
        operation(0x04, superblock().limit(splitAt)));
    append(operation(0x18, superblock().position(splitAt)));
  }

  private void appendCommit() {
    append(operation(0x02, ByteBuffer.allocate(0)));
  }

  private Optional<XfsGeometry> committed(long afterLsn) throws IOException {
    return XfsLog.committedGeometry(
        sector -> log.slice((int) sector * SECTOR, SECTOR), SECTORS, afterLsn);
  }

  @Test
  void aSuperblockCountsOnceCommittedWhereverSectorsRecordsAndTheRingCutIt() throws IOException {
    SplittableRandom random = new SplittableRandom(1);
    for (int round = 0; round < 500; round++) {
      log.put(0, new byte[log.capacity()]);
      head = random.nextInt(SECTORS);
      appendGrowth(4 * random.nextInt(100, 300), 4 * random.nextInt(32));
      assertThat(committed(0)).isEmpty();

      appendCommit();
      assertThat(committed(0)).contains(GROWN);
      assertThat(committed(3L << 32)).isEmpty();
    }
  }

  @Test
  void aTornRecordCommitsNothing() throws IOException {
    appendGrowth(0, 64);
    appendCommit();
    log.putInt((int) (head - 1) * SECTOR, 0);
    assertThat(committed(0)).isEmpty();
  }

  @Test
  void corruptHeadersAreSurvived() throws IOException {
    SplittableRandom random = new SplittableRandom(1);
    for (int round = 0; round < 2000; round++) {
      log.put(0, new byte[log.capacity()]);
      head = 0;
      appendGrowth(0, 0);
      appendCommit();
      int word = random.nextBoolean() ? 80 : random.nextInt(12);
      int sector = random.nextInt((int) head);
      log.putInt(sector * SECTOR + 4 * word, random.nextInt() >> random.nextInt(32));
      assertThat(committed(0).orElse(GROWN).groups()).isEqualTo(GROWN.groups());
    }
  }
}
