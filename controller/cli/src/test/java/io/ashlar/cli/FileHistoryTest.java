package io.ashlar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.cli.CannedCommands.Result;
import io.ashlar.cli.support.ExitCodes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code volume diff} and {@code volume history --path}. */
final class FileHistoryTest {
  private static final String MISSING =
      "404 {'code':'not-found','title':'not read','detail':'gone'}";
  private static final String ROOT = listing(false);
  private static final String TWO = snapshots(2, 1);

  @TempDir Path folder;

  @Test
  void diffWalksEveryPageAndDirectory() throws IOException {
    Result result =
        run(
            "diff data --from p1 --to p2 -o table",
            TWO,
            ROOT,
            ROOT,
            listing(true, directory("dir", 1), file("edited", 1), directory("old", 1)),
            listing(false, file("private", 1), file("same", 1)),
            listing(
                false,
                directory("dir", 2),
                file("edited", 2),
                file("old", 2),
                file("private", 1).replace("420", "384"),
                file("same", 1)),
            listing(false),
            listing(false, file("a%20b", 2)),
            listing(false, file("lost", 1)));
    assertThat(result.output().lines().map(it -> it.replaceAll(" +", " ")))
        .containsExactly(
            "CHANGE SIZE MODIFIED PATH",
            "added 5 B t2 /dir/a b",
            "changed 5 B t2 /edited",
            "changed 5 B t2 /old",
            "deleted 5 B t1 /old/lost",
            "changed 5 B t1 /private");
    assertThat(result.bodies().get(4)).contains("\"after\":\"old\"");
    assertThat(result.requests().getLast()).contains("/snapshots/id1/files");
  }

  @Test
  void theControllerResolvesTimes() throws IOException {
    Result result =
        run(
            "diff data --from 2h --path a+b --key-secret key",
            TWO,
            snapshots(1).replace("snapshot", "backup"),
            snapshots(2),
            version(1),
            MISSING,
            ROOT);
    assertThat(values(result, "change")).containsExactly("deleted");
    assertThat(result.error()).contains("From backup p1 of t1 to snapshot p2 of t2");
    assertThat(String.join("", result.requests()))
        .containsSubsequence("at=2h", "at=0s", "/backups/id1/files", "/snapshots/id2/files");
    assertThat(result.bodies().get(3)).contains("/a%2Bb", "\"keySecret\":\"key\"");
  }

  @Test
  void diffRefusesWhatWouldMislead() throws IOException {
    String diff = "diff data --from p1 --to p2 --path a";
    assertFails(run("diff data --from p2", TWO, snapshots(2)), "both select snapshot p2");
    assertFails(run(diff, TWO, MISSING, ROOT, MISSING, ROOT), "neither restore point has /a");
    assertFails(run(diff, TWO, version(1), MISSING), "gone");
    assertFails(run(diff, TWO.replace("p2", "p1")), "several restore points");
    assertFails(run(diff, TWO.replace("snapshot", "trash")), "cannot read the files");
  }

  @Test
  void historyShowsWhenAFileChangedAndVanished() throws IOException {
    Result result =
        run(
            "history data --path a",
            snapshots(5, 4, 3, 2, 1),
            MISSING,
            ROOT,
            version(1),
            version(1),
            version(2),
            MISSING,
            ROOT);
    assertThat(values(result, "change"))
        .containsExactly("deleted", "changed", "unchanged", "added", "absent");
    assertThat(result.exitCode()).isZero();
  }

  @Test
  void anExpiredSnapshotIsNotADeletedFile() throws IOException {
    Result result =
        run("history data --path a", snapshots(3, 2, 1), version(1), MISSING, MISSING, version(1));
    assertThat(values(result, "change")).containsExactly("unchanged", "unreadable", "present");
    assertThat(result.exitCode()).isEqualTo(ExitCodes.FAILED);
  }

  @Test
  void volumesAreNotComparedWithEachOther() throws IOException {
    Result result =
        run("history data --path a", TWO.replaceFirst("vol-a", "vol-b"), version(1), version(2));
    assertThat(values(result, "change")).containsExactly("present", "present");
  }

  @Test
  void historyOpensOnlyTheChosenPoints() throws IOException {
    Result result =
        run("history data --path a --at p3 --limit 2", snapshots(4, 3, 2, 1), version(1));
    assertThat(values(result, "name")).containsExactly("p3", "p2");
    assertThat(result.error()).contains("Opening 2 of 3", "--at id2");
    assertFails(run("history data --path a", TWO.replace("ready", "damaged")), "has no snapshot");
    assertFails(run("history data --path a --limit 0", TWO), "at least 1");
    assertFails(run("history data --limit 1", TWO), "need --path");
  }

  private Result run(String command, String... responses) throws IOException {
    return CannedCommands.run(folder, "volume " + command, responses);
  }

  private static void assertFails(Result result, String message) {
    assertThat(result.error()).contains(message);
    assertThat(result.exitCode()).isNotZero();
    assertThat(result.output()).isEmpty();
  }

  private static List<String> values(Result result, String field) throws IOException {
    return new ObjectMapper().readTree(result.output()).findValuesAsText(field);
  }

  private static String snapshots(int... numbers) {
    return IntStream.of(numbers)
        .mapToObj(it ->
            "{'id':'id%1$d','name':'p%1$d','time':'t%1$d','kind':'snapshot','volume':'vol-a','state':'ready'}"
                .formatted(it))
        .collect(Collectors.joining(",", "200 {'points':[", "]}"));
  }

  private static String file(String name, int time) {
    return "{'name':'%s','type':'file','mode':420,'sizeBytes':5,'modifiedAt':'t%d'}"
        .formatted(name, time);
  }

  private static String directory(String name, int time) {
    return file(name, time).replace("'file'", "'directory'");
  }

  private static String version(int time) {
    return "200 {'file':%s}".formatted(file("a", time));
  }

  private static String listing(boolean more, String... entries) {
    return "200 {'file':%s,'more':%b,'entries':[%s]}"
        .formatted(directory("", 1), more, String.join(",", entries));
  }
}
