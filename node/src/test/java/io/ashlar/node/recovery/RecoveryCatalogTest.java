package io.ashlar.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.control.v1.CatalogEntry;
import io.ashlar.env.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RecoveryCatalogTest {
  private final SplittableRandom random = new SplittableRandom(1);
  private final Map<Long, byte[]> media = new HashMap<>();

  /** The write with this countdown is torn, and all later ones are lost. */
  private int writesLeft = Integer.MAX_VALUE;

  private final class TearingDisk implements Disk {
    private final byte[] medium;

    TearingDisk(long id) {
      medium = media.computeIfAbsent(id, _ -> new byte[1 << 20]);
    }

    @Override
    public void readNow(long offset, ByteBuffer into) {
      into.put(medium, (int) offset, into.remaining());
    }

    @Override
    public void writeNow(long offset, ByteBuffer from) throws IOException {
      assertThat(offset).isGreaterThanOrEqualTo(128 << 10);
      for (int at = 0; at < from.remaining(); at += 512) {
        if (writesLeft > 0 || (writesLeft == 0 && random.nextBoolean())) {
          from.get(at, medium, (int) offset + at, 512);
        }
      }
      if (writesLeft-- <= 0) {
        throw new IOException("power loss");
      }
    }

    @Override
    public void syncNow() {}

    @Override
    public long sizeBytes() {
      return medium.length;
    }

    @Override
    public int alignment() {
      return 4096;
    }

    @Override
    public void read(long offset, ByteBuffer into, Callback done) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void write(long offset, ByteBuffer from, Callback done) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void sync(Callback done) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void discard(long offset, long length) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }

  private RecoveryCatalog restart() {
    return new RecoveryCatalog((id, _) -> new TearingDisk(id));
  }

  private static RecoveryCatalog.Inventory on(long... disks) {
    return new RecoveryCatalog.Inventory(
        Arrays.stream(disks).boxed().collect(Collectors.toMap(id -> id, _ -> Path.of("disk"))),
        Set.of("a", "b"));
  }

  private String noise(int bytes) {
    byte[] data = new byte[bytes];
    random.nextBytes(data);
    return HexFormat.of().formatHex(data);
  }

  private CatalogEntry entry(String volume, int snapshotBytes) {
    return CatalogEntry.newBuilder()
        .setVolumeId(volume)
        .setRecord(noise(200))
        .setRecordWithSnapshots(noise(snapshotBytes))
        .build();
  }

  @Test
  void repeatedTornWritesLeaveTheOldOrTheNewEntry() throws IOException {
    CatalogEntry current = entry("a", 100);
    restart().update(on(1, 2), List.of(current));
    for (int round = 0; round < 300; round++) {
      CatalogEntry next = entry("a", random.nextInt(9000));
      writesLeft = random.nextInt(5);
      List<CatalogEntry> allowed = List.of(next);
      try {
        restart().update(on(1, 2), List.of(next));
      } catch (IOException unacknowledged) {
        allowed = List.of(current, next);
      }
      Collection<CatalogEntry> found = restart().list(on(1, 2));
      assertThat(found).as("round %d", round).hasSize(1).isSubsetOf(allowed);
      current = found.iterator().next();
    }
  }

  @Test
  void anyCorruptByteIsSurvived() throws IOException {
    CatalogEntry entry = entry("a", 0);
    restart().update(on(1), List.of(entry));
    for (int at = CatalogArea.OFFSET_BYTES; at < CatalogArea.OFFSET_BYTES + 100; at++) {
      media.get(1L)[at] ^= (byte) 0x81;
      assertThat(restart().list(on(1))).containsExactly(entry);
      media.get(1L)[at] ^= (byte) 0x81;
    }
  }

  @Test
  void aNewDiskGetsTheCatalogAndAReformattedOneForgetsIt() throws IOException {
    CatalogEntry entry = entry("a", 0);
    restart().update(on(1), List.of(entry));
    restart().update(on(1, 2), List.of());
    assertThat(restart().list(on(2))).containsExactly(entry);
    media.put(3L, media.get(1L));
    assertThat(restart().list(on(3))).isEmpty();
  }

  @Test
  void theEntryOfADeletedReplicaIsErased() throws IOException {
    RecoveryCatalog catalog = restart();
    catalog.update(on(1), List.of(entry("a", 20_000)));
    catalog.update(new RecoveryCatalog.Inventory(on(1).disks(), Set.of()), List.of());
    assertThat(restart().list(on(1))).isEmpty();
    assertThat(IntStream.range(0, 1 << 20).filter(at -> media.get(1L)[at] != 0).count())
        .isLessThan(80);
  }

  @Test
  void whenSpaceIsShortOnlyTheLargestEntryLosesItsSnapshotNames() throws IOException {
    CatalogEntry large = entry("a", 500_000);
    CatalogEntry small = entry("b", 500);
    restart().update(on(1), List.of(small, large));
    assertThatThrownBy(() ->
            restart().update(on(1), List.of(small.toBuilder().setRecord(noise(500_000)).build())))
        .hasMessageContaining("more nodes");
    assertThat(restart().list(on(1)))
        .containsOnly(small, large.toBuilder().clearRecordWithSnapshots().build());
  }

  @Test
  void theDocumentedLayoutIsReadable() {
    byte[] slot =
        HexFormat.of()
            .parseHex(
                "4153484c415243315641fe011500000001000000000000000500000000000000789ce3e2e6624c146097622c52622c060008e901bc");
    media.put(1L, ByteBuffer.allocate(1 << 20).put(576 << 10, slot).array());
    assertThat(restart().list(on(1)))
        .containsExactly(
            CatalogEntry.newBuilder()
                .setVolumeId("a")
                .setRevision(7)
                .setRecord("r")
                .setRecordWithSnapshots("s")
                .build());
  }
}
