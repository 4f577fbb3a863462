package io.ashlar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cli.CannedCommands.Result;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that follow a metadata recovery. */
final class RecoveryCommandsTest {
  @TempDir Path folder;

  @Test
  void onlyRecoveredSnapshotsAreDeletedAndOnlyAfterConfirmation() throws IOException {
    String list =
        "200 {'items':[{'id':'v-1','name':'recovered-7'},"
            + "{'id':'v-2','name':'recovered-2','recovered':true}]}";
    Result asked = CannedCommands.run(folder, "snapshot delete-recovered", list);
    assertThat(asked.exitCode()).isEqualTo(1);
    assertThat(asked.error()).contains("recovered-2", "--yes").doesNotContain("recovered-7");
    assertThat(asked.requests()).hasSize(1);
    assertThat(
            CannedCommands.run(folder, "snapshot delete-recovered --yes", list, "200 {}")
                .requests())
        .filteredOn(it -> it.startsWith("DELETE"))
        .containsExactly("DELETE /api/v1/snapshots/v-2 HTTP/1.1");
  }

  @Test
  void manifestsNeverNameTheControllersSecrets() throws IOException {
    for (String secret : new String[] {"ashlar-cluster-key", "ashlar-ca"}) {
      Result result =
          CannedCommands.run(
              folder, "cluster recover --manifests --key-secret ashlar/" + secret, "200 {}");
      assertThat(result.exitCode()).isEqualTo(2);
      assertThat(result.error()).contains("must stay on the controllers");
    }
  }
}
