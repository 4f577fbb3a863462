package io.ashlar.node.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ShareLayoutTest {
  @TempDir Path root;

  @Test
  void filesAndPermissionsSurviveARoundTrip() throws IOException {
    List<String> names = new ArrayList<>(List.of(".hidden", "-t", "a b\n", "*"));
    IntStream.range(0, 900).forEach(i -> names.add("f" + i));
    for (String name : names) {
      Files.createFile(root.resolve(name));
    }
    ShareLayout.share(root, "v", "none");
    ShareLayout.share(root, "v", "none");
    assertThat(ShareLayout.export(root).toFile().list()).containsExactlyInAnyOrderElementsOf(names);
    var permissions = PosixFilePermissions.fromString("rwxrwx--x");
    Files.setPosixFilePermissions(ShareLayout.export(root), permissions);
    ShareLayout.unshare(root);
    assertThat(root.toFile().list()).containsExactlyInAnyOrderElementsOf(names);
    assertThat(Files.getPosixFilePermissions(root)).isEqualTo(permissions);
  }

  @Test
  void anInterruptedConversionContinuesAndNothingIsOverwritten() throws IOException {
    Files.createDirectories(root.resolve(".ashlar-nfs/moving/first"));
    Files.createDirectories(root.resolve("second"));
    Files.createDirectories(root.resolve("lost+found/old"));
    ShareLayout.share(root, "v", "none");
    assertThat(ShareLayout.export(root).toFile().list()).containsOnly("first", "second");
    Files.createDirectories(ShareLayout.export(root).resolve(".ashlar-nfs/mine"));
    Files.createDirectories(ShareLayout.export(root).resolve("lost+found/mine"));
    ShareLayout.unshare(root);
    assertThat(List.of(".ashlar-nfs.user/mine", "lost+found/mine", "lost+found.~1~/old"))
        .allMatch(it -> Files.exists(root.resolve(it)));
  }

  @Test
  void onlyTheVolumesOwnRecoveryRecordsStay() throws IOException {
    Path own = Files.createDirectories(ShareLayout.recovery(root, "v").resolve("client"));
    Path inherited = Files.createDirectories(ShareLayout.recovery(root, "source"));
    ShareLayout.share(root, "v", "none");
    assertThat(own).exists();
    assertThat(inherited).doesNotExist();
  }

  @Test
  void linksOutOfTheVolumeAreNotFollowed(@TempDir Path outside) throws IOException {
    Path file = Files.createDirectories(outside.resolve("export/file"));
    Files.createSymbolicLink(root.resolve(".ashlar-nfs"), outside);
    assertThatThrownBy(() -> ShareLayout.share(root, "v", "none"))
        .hasMessageContaining("symbolic link");
    ShareLayout.unshare(root);
    assertThat(file).exists();
  }
}
