package io.ashlar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RestoreNamespaceTest {
  private static final String PLAN =
      "200 {'warnings':[],'claims':[{'name':'data','action':'backup','source':'bak-1','storageClass':'fast','message':''},{'name':'wal','action':'%s','message':''}]}";

  @TempDir Path folder;

  @Test
  void oneBlockedClaimKeepsAllFromBeingRestored() throws IOException {
    var result =
        CannedCommands.run(folder, "backup restore-namespace shop", PLAN.formatted("blocked"));

    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.error()).contains("nothing was restored", "wal", "--exclude");
    assertThat(result.requests()).hasSize(1);
  }

  @Test
  void aClaimIsReplacedOnlyAfterAConfirmation() throws IOException {
    var result =
        CannedCommands.run(folder, "backup restore-namespace shop", PLAN.formatted("replace"));

    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.error()).contains("nothing was restored", "--yes");
    assertThat(result.requests()).hasSize(1);
  }

  @Test
  void aDryRunOnlyPlans() throws IOException {
    var result =
        CannedCommands.run(
            folder, "backup restore-namespace shop --dry-run", PLAN.formatted("keep"));

    assertThat(result.exitCode()).isZero();
    assertThat(result.requests()).hasSize(1);
  }

  @Test
  void aMissingClassIsNotReplacedByTheDefault() throws IOException {
    var result =
        CannedCommands.run(
            folder,
            "backup restore-namespace shop",
            PLAN.formatted("keep"),
            "400 {'title':'refused','detail':'create the class'}");

    assertThat(result.bodies().getLast()).contains("shop/data", "bak-1", "fast");
    assertThat(result.error()).contains("claim data", "create the class", "only after this");
  }
}
