package io.ashlar.controller.state.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.backup.DirectoryStore;
import io.ashlar.backup.Repository;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TargetAdviceTest {
  private static TargetRecord used(boolean readOnly) {
    return TargetRecord.of(
            new TargetSpec(
                "file:///b",
                "",
                "",
                "",
                "",
                "",
                false,
                false,
                readOnly,
                false,
                3600,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty()))
        .listed("");
  }

  @Test
  void anEmptiedRepositoryNamesTheWayToStartOver(@TempDir Path emptied) {
    String missing =
        catchThrowable(() -> Repository.open(new DirectoryStore(emptied))).getMessage();
    assertThat(used(false).withAdvice("s3", missing)).contains("backup target delete s3");
    assertThat(used(true).withAdvice("s3", missing)).isEqualTo(missing);
    assertThat(used(false).withAdvice("s3", "access denied")).isEqualTo("access denied");
  }
}
