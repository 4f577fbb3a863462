package io.ashlar.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a backup leaves in a directory target and on the node's own disk. */
final class DirectoryTargetTest {
  @TempDir Path root;
  private final ModelVolume volume = new ModelVolume();

  private List<Path> below(String folder) throws IOException {
    try (Stream<Path> all = Files.walk(root.resolve(folder))) {
      return all.filter(it -> !it.equals(root)).toList();
    }
  }

  private Manifest onDay(int day) {
    Manifest draft = volume.fill(100 + day, 1).snapshot();
    Manifest.Point point = draft.snapshot();
    return draft.with(
        new Manifest.Point(
            point.number(),
            point.version(),
            Duration.ofDays(day).toMillis(),
            point.sizeBytes(),
            point.requestedBytes(),
            "NEVER_FORMATTED",
            ""));
  }

  @Test
  void onlyItsOwnerCanReadItAlsoIfAnEarlierReleaseMadeIt() throws IOException {
    Files.setPosixFilePermissions(
        Files.createDirectory(root.resolve("data")), PosixFilePermissions.fromString("rwxr-xr-x"));
    volume.backUp(Repository.openOrCreate(new DirectoryStore(root)), onDay(0), null);
    for (Path path : below("")) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
          .as("%s", path)
          .endsWith("------");
    }
  }

  @Test
  void silentCorruptionEndsWithinFourWeeks() throws IOException {
    Repository repository = Repository.openOrCreate(new DirectoryStore(root));
    volume.fill(0, 99);
    Manifest first = volume.backUp(repository, onDay(0), null);
    Path pack =
        below("data").stream()
            .filter(Files::isRegularFile)
            .max(Comparator.comparingLong(it -> it.toFile().length()))
            .orElseThrow();
    FileTime modified = Files.getLastModifiedTime(pack);
    byte[] content = Files.readAllBytes(pack);
    content[content.length / 2] ^= 1;
    Files.setLastModifiedTime(Files.write(pack, content), modified);

    Manifest last = first;
    for (int day = 7; day <= 28; day += 7) {
      last = volume.backUp(repository, onDay(day), last);
    }
    volume.assertRestores(repository, last);
    assertThat(repository.findDamaged(ModelVolume.ID, new Meter(0)))
        .containsKey(first.id())
        .doesNotContainKey(last.id());
  }

  @Test
  void aScratchFileHoldsNoPlaintext() throws IOException {
    byte[] secret = "the customers' addresses, ".repeat(99).getBytes(StandardCharsets.UTF_8);
    try (ScratchFile file = new ScratchFile(root);
        Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
      file.write(5, ByteBuffer.wrap(secret));
      assertThat(file.read(26, ByteBuffer.allocate(100)))
          .isEqualTo(ByteBuffer.wrap(secret, 21, 100));
      List<Path> own = descriptors.filter(this::isBelowRoot).toList();
      assertThat(own).hasSize(1);
      assertThat(Files.readString(own.getFirst(), StandardCharsets.ISO_8859_1))
          .hasSize(5 + secret.length)
          .doesNotContain("customers");
    }
  }

  private boolean isBelowRoot(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).startsWith(root.toRealPath());
    } catch (IOException closed) {
      return false;
    }
  }
}
