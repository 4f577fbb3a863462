package io.ashlar.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.cli.view.ProgressLine;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With the real rsync: changes between two passes that its quick check misses. */
final class FileCopyTest {
  @TempDir Path source;
  @TempDir Path target;

  private FileCopy copy() {
    return new FileCopy(source, target, new ProgressLine(new PrintWriter(new StringWriter())));
  }

  @Test
  void aChangeThatKeepsSizeAndTimeIsFound() throws Exception {
    Path file = Files.writeString(source.resolve("table"), "old");
    Files.writeString(source.resolve("log"), "deleted later");
    copy().copyLive();
    FileTime time = Files.getLastModifiedTime(file);
    Files.setLastModifiedTime(Files.writeString(file, "new"), time);
    Files.delete(source.resolve("log"));
    copy().copyAndVerify();
    assertThat(target.resolve("table")).hasContent("new");
    assertThat(target.resolve("log")).doesNotExist();
  }

  @Test
  void aHardLinkThatWasSplitIsSplitInTheCopy() throws Exception {
    Path first = Files.writeString(source.resolve("first"), "same");
    Files.createLink(source.resolve("kept"), first);
    Path split = Files.createLink(source.resolve("split"), first);
    copy().copyLive();
    Files.delete(split);
    Files.setLastModifiedTime(Files.writeString(split, "same"), Files.getLastModifiedTime(first));
    copy().copyAndVerify();
    assertThat(Files.isSameFile(target.resolve("first"), target.resolve("kept"))).isTrue();
    assertThat(Files.isSameFile(target.resolve("first"), target.resolve("split"))).isFalse();
  }

  @Test
  void anUnreadableSourceFailsTheLastPass() throws Exception {
    Files.delete(source);
    assertThatThrownBy(copy()::copyAndVerify).hasMessageContaining("rsync exited with status 23");
  }
}
