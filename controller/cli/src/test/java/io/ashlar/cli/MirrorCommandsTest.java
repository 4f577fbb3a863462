package io.ashlar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Only a change of role changes the role, and a command succeeds only once the mirror has it. */
final class MirrorCommandsTest {
  private static final String PROMOTING = "200 {'spec':{'role':'primary'},'state':'promoting'}";

  @TempDir Path folder;

  @Test
  void anEditKeepsTheRole() throws IOException {
    String present = "200 {'spec':{'target':'t','namespace':'shop','role':'primary'}}";
    var result =
        CannedCommands.run(folder, "mirror set a --target t --exclude tmp", present, present);

    assertThat(result.bodies().getLast())
        .contains("\"role\":\"primary\"", "\"namespace\":\"shop\"", "tmp");
  }

  @Test
  void setDoesNotFailOver() throws IOException {
    var result =
        CannedCommands.run(folder, "mirror set a --primary", "200 {'spec':{'role':'standby'}}");

    assertThat(result.error()).contains("ashlar mirror promote");
    assertThat(result.requests()).hasSize(1);
  }

  @Test
  void aStuckFailoverFailsAndSaysThatItStaysRequested() throws IOException {
    var result =
        CannedCommands.run(
            folder,
            "mirror promote a",
            PROMOTING,
            "200 {'spec':{'role':'primary'},'state':'promoting','stuck':true,'message':'no"
                + " target'}");

    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.error()).contains("no target", "ashlar mirror demote a");
  }

  @Test
  void aRevertedRoleEndsTheWait() throws IOException {
    var result =
        CannedCommands.run(
            folder,
            "mirror promote a",
            PROMOTING,
            "200 {'spec':{'role':'standby'},'state':'standby'}");

    assertThat(result.error()).contains("was changed back");
  }
}
