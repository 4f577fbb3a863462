package io.ashlar.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.budget.BulkBudget;
import io.ashlar.budget.NodeBudget;
import io.ashlar.model.Compression;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A backup that reads in disk order stores the same objects as one that reads by address. */
final class DiskOrderBackupTest {
  private static final long AMPLE = 1L << 30;

  @TempDir Path directory;
  private final MemoryStore byAddress = new MemoryStore();
  private final MemoryStore inDiskOrder = new MemoryStore();
  private final Random random = new Random(1);
  private ModelVolume volume = new ModelVolume();
  private Optional<Manifest> parent = Optional.empty();

  /** Pages of 8 KiB in random order, around the ends of three sections. */
  private void age(int pages) {
    List<Long> firsts = new ArrayList<>();
    for (long section = 1; section <= 3; section++) {
      long middle = section * Pack.SECTION_BLOCKS;
      LongStream.range(-300, 300).forEach(page -> firsts.add(middle + 2 * page));
    }
    Collections.shuffle(firsts, random);
    firsts.subList(0, pages).forEach(first -> volume.fill(first, 2));
  }

  private ScratchSpace scratch(long limitBytes) {
    return new ScratchSpace(directory, limitBytes, () -> AMPLE);
  }

  private ModelVolume.Source backUp(ScratchSpace scratch, Consumer<ModelVolume.Source> setUp) {
    volume.runBlocksMax = 64;
    Manifest draft = volume.snapshot();
    Manifest expected =
        volume.backUp(Repository.openOrCreate(byAddress), draft, parent.orElse(null));
    ModelVolume.Source source = volume.source(draft);
    setUp.accept(source);
    Repository repository = Repository.openOrCreate(inDiskOrder);
    Manifest made =
        new BackupWriter(repository, draft, source, new Meter(0))
            .inDiskOrder(source, scratch)
            .write(parent);
    assertThat(made).isEqualTo(expected); // the root's name hashes every pack
    volume.assertRestores(repository, made);
    parent = Optional.of(made);
    return source;
  }

  @Test
  void fullAndIncrementalBackupsTakeOneRequestFor128KiB() {
    for (int pages : List.of(1_800, 400, 1_800)) {
      age(pages);
      ModelVolume.Source source = backUp(scratch(AMPLE), _ -> {});

      assertThat(source.readByAddress).hasValue(0);
      assertThat(source.requests).hasValueBetween(1, pages / 16);
    }
  }

  @Test
  void dataInAddressOrderTakesNoScratchSpace() {
    volume.fill(0, 3_000);
    ScratchSpace unusable =
        new ScratchSpace(
            directory,
            AMPLE,
            () -> {
              throw new AssertionError("scratch space was requested");
            });

    assertThat(backUp(unusable, _ -> {}).readByAddress).hasValue(3_000);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void thePacksAreTheSameWithAnyWindowAndEncoding(int seed) {
    random.setSeed(seed);
    volume = new ModelVolume(seed % 2 == 0 ? Compression.LZ4 : Compression.NONE, seed > 2);
    for (int round = 0; round < 4; round++) {
      age(random.nextInt(1_000));
      volume.fill(Pack.SECTION_BLOCKS - random.nextInt(200), random.nextInt(200));
      volume.zero(2L * Pack.SECTION_BLOCKS - random.nextInt(200), random.nextInt(200));
      long limit = 1L + random.nextInt(8 << 20);
      ScratchSpace scratch = scratch(limit);

      backUp(
          scratch,
          source -> {
            source.budget = new BulkBudget(1 + random.nextInt(80), NodeBudget.NONE);
            source.isCorruptAtFirst = block -> block % 98 == 0;
          });

      assertThat(scratch.reserve(limit)).as("all space was released").isTrue();
    }
  }

  @Test
  void withoutSpareSpaceOrADirectoryItReadsByAddress() {
    for (ScratchSpace none :
        List.of(
            new ScratchSpace(directory, AMPLE, () -> -1),
            new ScratchSpace(directory.resolve("missing"), AMPLE, () -> AMPLE))) {
      age(1_800);

      assertThat(backUp(none, _ -> {}).readByAddress).hasValue(3_600);
    }
  }

  @Test
  void aCorruptScratchFileDoesNotReachTheBackup() {
    age(1_800);
    int[] runs = {0};

    ModelVolume.Source source =
        backUp(
            scratch(AMPLE),
            it ->
                it.isCorruptAtFirst =
                    _ -> {
                      synchronized (runs) {
                        if (++runs[0] == 1_500) {
                          corruptScratchFile();
                        }
                      }
                      return false;
                    });

    assertThat(source.readByAddress).hasValueBetween(1, Pack.BLOCKS_MAX);
  }

  private void corruptScratchFile() {
    try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
      for (Path descriptor : descriptors.filter(this::isScratchFile).toList()) {
        try (FileChannel file = FileChannel.open(descriptor, StandardOpenOption.WRITE)) {
          assertThat(file.write(ByteBuffer.wrap(new byte[] {1, 2, 3, 4}), 100)).isEqualTo(4);
        }
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private boolean isScratchFile(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).startsWith(directory.toRealPath());
    } catch (IOException closedMeanwhile) {
      return false;
    }
  }

  @Test
  void aFailedBackupReleasesItsScratchSpace() {
    age(1_800);
    ScratchSpace scratch = scratch(AMPLE);

    assertThatThrownBy(() ->
            backUp(
                scratch,
                it ->
                    it.isCorruptAtFirst =
                        _ -> {
                          throw BackupException.retryable("the replica is gone");
                        }))
        .hasMessageContaining("the replica is gone");

    assertThat(scratch.reserve(AMPLE)).isTrue();
  }

  @Test
  void aFileSystemInMemoryHasNoScratchSpace() {
    assertThat(ScratchSpace.in(Path.of("/dev/shm"), AMPLE).isEnabled()).isFalse();
  }
}
