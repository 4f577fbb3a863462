package io.ashlar.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.v1.ShareClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RecoveryRecordsTest {
  @Test
  void liveClientsSurviveARestartDuringGraceAndOthersAreForgotten(@TempDir Path root)
      throws IOException {
    // As Ganesha named them for nodes b (a writer) and a (a reader).
    String reclaimed = "::ffff:127.126.239.249-(1:x)";
    String waiting = "::ffff:127.126.239.249-(1:y)";
    for (String record :
        List.of(
            "v4old/" + reclaimed,
            "v4recov/" + reclaimed,
            "v4old/" + waiting,
            "v4old/::ffff:127.183.190.67-(4:lost)",
            "v4recov/127.64.0.1-(6:fen/ced)")) {
      Files.createDirectories(root.resolve(record));
    }
    RecoveryRecords.prepare(
        root,
        List.of(
            ShareClient.newBuilder().setNode("b").build(),
            ShareClient.newBuilder().setNode("a").setReadOnly(true).setUnreachable(true).build()));
    assertThat(root.resolve("v4old")).isEmptyDirectory();
    assertThat(root.resolve("v4recov").toFile().list()).containsOnly(reclaimed, waiting);
  }
}
