package io.ashlar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cli.CannedCommands.Result;
import io.ashlar.cli.command.PendingRequests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A repeated command never passes an old copy off as a new one, and a retry joins its work. */
final class RepeatedCommandsTest {
  private static final String TIME = "2026-01-02T03:04:05Z";
  private static final String BACKUP = "backup create nightly --full --volume a --target t";
  private static final String NONE = "200 {'items':[]}";
  private static final String IN_PROGRESS = "409 {'code':'in-progress'}";

  @TempDir Path folder;

  @BeforeEach
  void useOwnStateDirectory() {
    System.setProperty("XDG_STATE_HOME", folder.resolve("state").toString());
  }

  @AfterEach
  void reset() {
    System.clearProperty("XDG_STATE_HOME");
  }

  private Result run(String command, String... responses) throws IOException {
    return CannedCommands.run(folder, command, responses);
  }

  private static String backup(String state) {
    return "{'id':'bak-1','state':'%s','createdAt':'%s'}".formatted(state, TIME);
  }

  private Result backUp(String options, String first, String then) throws IOException {
    return run(BACKUP + options, "200 {'items':[" + backup(first) + "]}", "200 " + backup(then));
  }

  private static void assertRefused(Result result) {
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.error()).contains("already exists", TIME, "--if-not-exists");
  }

  @Test
  void aBackupThatWasReportedIsNotReportedAgain() throws IOException {
    assertThat(backUp("", "pending", "ready").exitCode()).isZero();
    assertRefused(backUp("", "ready", "ready"));
    assertThat(backUp(" --if-not-exists", "ready", "ready").exitCode()).isZero();
    assertRefused(backUp("", "ready", "ready"));
  }

  @Test
  void aRetryJoinsABackupThatFinishedMeanwhileOnce() throws IOException {
    assertThat(backUp(" --timeout 0", "pending", "running").exitCode()).isEqualTo(5);
    assertThat(backUp("", "ready", "ready").exitCode()).isZero();
    assertRefused(backUp("", "ready", "ready"));
  }

  @Test
  void theNextDaysRunIsNoRetry() throws IOException {
    assertThat(backUp(" --timeout 0", "pending", "running").exitCode()).isEqualTo(5);
    try (Stream<Path> files = Files.list(PendingRequests.ofUser().directory())) {
      Files.setLastModifiedTime(
          files.findFirst().orElseThrow(),
          FileTime.from(Instant.now().minus(Duration.ofHours(23))));
    }
    assertRefused(backUp("", "ready", "ready"));
  }

  @Test
  void startingWithoutWaitingCountsAsSuccess() throws IOException {
    assertThat(backUp(" --no-wait", "pending", "running").exitCode()).isZero();
    assertThat(backUp(" --no-wait", "running", "running").exitCode()).isZero();
    assertRefused(backUp(" --no-wait", "ready", "ready"));
  }

  @Test
  void withoutAWritableStateDirectoryCommandsWorkAndRepeatsFail() throws IOException {
    Files.createFile(folder.resolve("state"));
    assertThat(backUp("", "pending", "ready").exitCode()).isZero();
    assertRefused(backUp("", "ready", "ready"));
  }

  @Test
  void aDamagedBackupIsNeverAccepted() throws IOException {
    String damaged = backup("ready").replace("}", ",'verification':'damaged'}");
    Result result =
        run(BACKUP + " --if-not-exists", "200 {'items':[" + damaged + "]}", "200 " + damaged);
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.error()).contains("damaged");
  }

  @Test
  void snapshotsFollowTheSameRule() throws IOException {
    String command = "snapshot create s --volume a";
    String volume = "200 {'id':'vol-a'}";
    String taken = "200 {'items':[{'name':'s','created':'" + TIME + "'}]}";
    assertThat(run(command + " --timeout 0", volume, NONE, IN_PROGRESS).exitCode()).isEqualTo(5);
    assertThat(run(command, volume, taken, "200 {}").exitCode()).isZero();
    assertRefused(run(command, volume, taken, "200 {}"));
    assertThat(run(command + " --if-not-exists", volume, taken, "200 {}").exitCode()).isZero();
    assertRefused(
        run(
            command + " --volume b",
            volume,
            "200 {'id':'vol-b'}",
            taken.replace("'s'", "'s@vol-a'")));
  }

  @Test
  void restoresFollowTheSameRuleAndAStandbyCanBeJoined() throws IOException {
    String command = "backup restore nightly copy";
    String found = "200 " + backup("ready");
    String done = "200 {'volumeId':'v','state':'done','applied':'b','appliedAt':'" + TIME + "'}";
    assertThat(run(command, found, "404 {}", done).exitCode()).isZero();
    assertRefused(run(command, found, done));
    assertThat(run(command + " --if-not-exists", found, done).exitCode()).isZero();
    assertThat(run(command + " --standby", found, done.replace("done", "standby")).exitCode())
        .isZero();
  }
}
