package io.ashlar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RestoreCommandTest {
  private static final String PLAN =
      "200 {'warnings':[],'time':'2026-03-01T12:00:00Z','fingerprint':'f1','claims':[{'name':'data','action':'%s','source':'s1','sourceKind':'snapshot','sourceName':'hourly','time':'2026-03-01T11:20:00Z','message':'','pods':['db-0'],'downloadBytes':0}]}";

  @TempDir Path folder;

  @Test
  void aBlockedClaimKeepsAllFromBeingRestored() throws IOException {
    var result =
        CannedCommands.run(folder, "backup restore-namespace shop", PLAN.formatted("blocked"));
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.error()).contains("nothing was restored", "data", "--exclude");
    assertThat(result.requests()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"replace", "rewind"})
  void dataIsSetAsideOnlyAfterThePlanAndAConfirmation(String action) throws IOException {
    var result =
        CannedCommands.run(folder, "restore shop/data --at 2h -o table", PLAN.formatted(action));
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.output())
        .contains("snapshot hourly", "40 minutes earlier", "db-0", "data loses", "Times are in");
    assertThat(result.error()).contains("nothing was restored", "--yes");
    assertThat(result.requests()).hasSize(1);
  }

  @Test
  void aDryRunOnlyPlans() throws IOException {
    var result = CannedCommands.run(folder, "restore shop --dry-run", PLAN.formatted("copy"));
    assertThat(result.exitCode()).isZero();
    assertThat(result.requests()).hasSize(1);
  }

  @Test
  void theRunHasThePlansTimeAndItsRefusalSaysHowToContinue() throws IOException {
    var result =
        CannedCommands.run(
            folder,
            "restore shop --at 2h --into copy",
            PLAN.formatted("copy"),
            "400 {'title':'refused','detail':'create the class'}");
    assertThat(result.bodies().getLast()).contains("2026-03-01T12:00:00Z", "f1", "copy");
    assertThat(result.error()).contains("create the class", "only after this");
  }

  @Test
  void anEmptyDestinationIsNoRestoreInPlace() throws IOException {
    var result = CannedCommands.run(folder, "restore shop --at 2h --into= --yes");
    assertThat(result.exitCode()).isEqualTo(2);
    assertThat(result.requests()).isEmpty();
  }
}
