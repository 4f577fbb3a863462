package io.ashlar.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.v1.FileQuery;
import io.ashlar.control.v1.ReadFilesReply;
import io.ashlar.control.v1.ReadFilesReply.State;
import io.ashlar.node.mount.ShareLayout;
import io.ashlar.text.RawPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileTreeTest {
  @TempDir Path folder;
  private Path root;

  @BeforeEach
  void create() throws IOException {
    root = Files.createDirectory(folder.resolve("root"));
  }

  private ReadFilesReply read(String path, String after) {
    return FileTree.ofVolume(root)
        .read(FileQuery.newBuilder().setPath(path).setAfter(after).setOffset(0).build());
  }

  @Test
  void noPathLeavesTheRoot() throws IOException {
    Files.writeString(
        Files.createDirectory(folder.resolve("export")).resolve("outside"), "private");
    Files.createSymbolicLink(root.resolve(".ashlar-nfs"), folder);
    Files.createSymbolicLink(root.resolve("link"), Path.of("../export/outside"));
    for (String path :
        List.of(
            "outside",
            "../export/outside",
            "%2e%2e/export/outside",
            "..%2Fexport%2Foutside",
            ".ashlar-nfs/export/outside",
            "link/x",
            "%",
            "a%00",
            "a?b")) {
      assertThat(read(path, "").getState()).as(path).isIn(State.NOT_FOUND, State.INVALID);
    }
    assertThat(read("link", "").getData()).isEmpty();
    assertThat(read("link", "").getFile().getLinkTarget()).isEqualTo("../export/outside");
  }

  @Test
  void namesOfAnyBytesAreListedOnceAndCanBeRead() throws IOException {
    Path shared = Files.createDirectories(ShareLayout.export(root));
    Random random = new Random(1);
    for (int file = 0; file < 1100; file++) {
      String name =
          random
              .ints(1, 256)
              .filter(it -> it != '/')
              .limit(6)
              .mapToObj("%%%02x"::formatted)
              .collect(Collectors.joining());
      Files.writeString(shared.resolve(RawPaths.parse(name)), "file " + file);
    }
    ReadFilesReply first = read("/", "");
    ReadFilesReply second = read("", first.getEntriesList().getLast().getName());
    assertThat(List.of(first.getMore(), second.getMore())).containsExactly(true, false);
    assertThat(
            Stream.of(first, second)
                .flatMap(it -> it.getEntriesList().stream())
                .map(it -> read(it.getName(), "").getData().toStringUtf8()))
        .hasSize(1100)
        .doesNotHaveDuplicates()
        .doesNotContain("");
  }
}
