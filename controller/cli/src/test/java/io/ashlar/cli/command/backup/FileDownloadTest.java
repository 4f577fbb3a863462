package io.ashlar.cli.command.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.cli.client.generated.FileContent;
import io.ashlar.cli.client.generated.FileInfo;
import io.ashlar.cli.client.generated.FileRead;
import io.ashlar.cli.view.ProgressLine;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Copies from a local directory that stands in for a backup. */
final class FileDownloadTest {
  private static final int MIB = 1 << 20;

  @TempDir Path backup;
  @TempDir Path local;
  private final StringWriter notes = new StringWriter();
  private long servedBytes;
  private int requestsLeft = -1;

  private FileContent serve(FileRead.Builder builder) throws InterruptedException {
    if (requestsLeft-- == 0) {
      throw new InterruptedException();
    }
    FileRead request = builder.build();
    File file = new File(backup + "/" + request.path().orElseThrow());
    FileContent.Builder content = FileContent.builder().file(info(file));
    if (file.isDirectory()) {
      content.entries(Stream.of(file.listFiles()).sorted().map(this::info).toList());
    } else if (request.json().has("offset")) {
      try (InputStream in = Files.newInputStream(file.toPath())) {
        in.skipNBytes(request.json().path("offset").asLong());
        byte[] data = in.readNBytes(MIB);
        servedBytes += data.length;
        content.data(Base64.getEncoder().encodeToString(data));
      } catch (IOException failed) {
        throw new UncheckedIOException(failed);
      }
    }
    return content.build();
  }

  private FileInfo info(File file) {
    return FileInfo.builder()
        .name(file.toPath().equals(backup) ? "" : file.getName())
        .type(file.isDirectory() ? "directory" : "file")
        .mode(0750L)
        .sizeBytes(file.length())
        .modifiedAt("2026-01-01T00:00:00Z")
        .build();
  }

  /** A MiB takes four seconds. */
  private void copy(String source, String path, Path to) throws Exception {
    PrintWriter out = new PrintWriter(notes);
    try (ProgressLine progress = new ProgressLine(out, () -> servedBytes * 4_000_000_000L / MIB)) {
      new FileDownload(this::serve, progress, out).to(source, path, to);
    }
  }

  private void interruptAfter(int requests, String path, Path to) {
    requestsLeft = requests;
    assertThatThrownBy(() -> copy("monday", path, to)).isInstanceOf(InterruptedException.class);
  }

  private Path write(String name, int bytes) throws IOException {
    byte[] data = new byte[bytes];
    new Random(name.hashCode()).nextBytes(data);
    Files.createDirectories(backup.resolve(name).getParent());
    return Files.write(backup.resolve(name), data);
  }

  private static Map<Path, Integer> contentOf(Path root) throws IOException {
    Map<Path, Integer> content = new TreeMap<>();
    try (Stream<Path> all = Files.walk(root)) {
      for (Path path : all.toList()) {
        content.put(
            root.relativize(path),
            Files.isDirectory(path) ? 0 : Arrays.hashCode(Files.readAllBytes(path)));
      }
    }
    return content;
  }

  @ParameterizedTest
  @CsvSource({"/docs, docs", "/docs, .", "/, ."})
  void theSameCommandResumesAfterAnyRequest(String path, String destination) throws Exception {
    for (int file = 0; file < 8; file++) {
      write("docs/" + file / 3 + "/" + file, 100);
    }
    for (int requests = 0; requests < 13; requests++) {
      Path into = Files.createDirectory(local.resolve("after-" + requests));
      servedBytes = 0;
      interruptAfter(requests, path, into.resolve(destination));
      copy("monday", path, into.resolve(destination));
      assertThat(contentOf(into)).isEqualTo(contentOf(backup));
      assertThat(servedBytes).isEqualTo(800);
    }
  }

  @Test
  void aLargeFileResumesAtItsCheckpointAndOnlyFromTheSameBackup() throws Exception {
    write("large", PartialFile.CHECKPOINT_BYTES + 2 * MIB);
    interruptAfter(PartialFile.CHECKPOINT_BYTES / MIB + 2, "/large", local);
    assertThatThrownBy(() -> copy("tuesday", "/large", local))
        .hasMessageContaining("unfinished copy from monday");
    servedBytes = 0;
    copy("monday", "/large", local);
    assertThat(servedBytes).isEqualTo(2 * MIB);
    assertThat(contentOf(local)).isEqualTo(contentOf(backup));
  }

  @Test
  void nothingIsOverwrittenAlsoWhenItAppearsMeanwhile() throws Exception {
    write("a", 1);
    write("b", 1);
    Path mine = Files.writeString(local.resolve("b"), "mine");
    assertThatThrownBy(() -> copy("monday", "/", local))
        .isInstanceOf(FileAlreadyExistsException.class);
    assertThat(local.toFile().list()).containsExactly("b");
    Files.delete(mine);
    interruptAfter(3, "/", local);
    Files.writeString(mine, "mine");
    assertThatThrownBy(() -> copy("monday", "/", local))
        .isInstanceOf(FileAlreadyExistsException.class);
    assertThat(mine).hasContent("mine");
    Files.delete(mine);
    copy("monday", "/", local);
    assertThat(contentOf(local)).isEqualTo(contentOf(backup));
  }

  @Test
  void holesStayHolesInTheRootOfAVolume() throws Exception {
    Files.createDirectory(backup.resolve("lost+found"));
    Files.createDirectory(local.resolve("lost+found"));
    try (RandomAccessFile sparse = new RandomAccessFile(write("sparse", 100).toFile(), "rw")) {
      sparse.seek(5 * MIB - 1);
      sparse.writeShort(-1);
      sparse.setLength(10 * MIB + 1);
    }
    copy("monday", "/", local);
    assertThat(contentOf(local)).isEqualTo(contentOf(backup));
    Process du = new ProcessBuilder("du", "-k", local + "/sparse").start();
    assertThat(Long.parseLong(new String(du.getInputStream().readAllBytes(), UTF_8).split("\t")[0]))
        .isLessThan(1024);
  }

  @Test
  void theRateAndTheTimeLeftHoldForEveryFile() throws Exception {
    write("first", 3 * MIB);
    write("second", 3 * MIB);
    copy("monday", "/", local);
    assertThat(notes.toString()).contains("second 2 MiB of 3 MiB, 256 KiB/s, about 4 s left");
  }
}
