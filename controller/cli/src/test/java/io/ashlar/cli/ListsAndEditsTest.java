package io.ashlar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The options that lists share, and commands that change one field or several objects. */
final class ListsAndEditsTest {
  private static final String MISSING = "404 {'title':'not read','detail':'gone'}";
  private static final String SNAPSHOTS =
      "200 {'items':[{'id':'a','claim':{'namespace':'shop','name':'db'}},{'id':'b','claim':{'namespace':'blog','name':'db'}},{'id':'c'}]}";

  @TempDir Path folder;

  private CannedCommands.Result run(String command, String... responses) throws IOException {
    return CannedCommands.run(folder, command, responses);
  }

  @Test
  void listsAreNarrowedByNamespace() throws IOException {
    assertThat(run("snapshot list -n shop -o name", SNAPSHOTS).output()).isEqualTo("a\n");
    assertThat(run("trash list -n blog -o name", SNAPSHOTS).output()).isEqualTo("b\n");
    assertThat(run("snapshot list -n shop -A --no-headers -o table", SNAPSHOTS).output())
        .hasLineCount(3);
    assertThat(
            run("backup list -n shop", "200 {'items':[{'namespace':'shop'},{'namespace':'blog'}]}")
                .output())
        .contains("shop")
        .doesNotContain("blog");
    assertThat(run("snapshot list -n none -o name", SNAPSHOTS).output()).isEmpty();
  }

  @Test
  void aSelectorChoosesClaims() throws IOException {
    var result =
        run(
            "snapshot list -l app=db -o name",
            SNAPSHOTS,
            "200 {'items':[{'claim':{'namespace':'blog','name':'db'}}]}");
    assertThat(result.requests().getLast()).contains("/volumes?selector=app%3Ddb");
    assertThat(result.output()).isEqualTo("b\n");
  }

  @Test
  void followingPrintsEachNewEventOnceAndInOrder() throws IOException {
    var result =
        run(
            "events -f --limit 1 -o name",
            "200 {'items':[{'time':'2'},{'time':'1'}]}",
            "200 {'items':[{'time':'4'},{'time':'3'},{'time':'2'},{'time':'1'}]}",
            MISSING);
    assertThat(result.output()).isEqualTo("2\n3\n4\n");
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      textBlock =
          """
          schedule set a --suspend, 'suspend':true
          schedule suspend a, 'suspend':true
          schedule resume a, 'suspend':false
          schedule update a --cron @daily, 'cron':'@daily'
          backup target update a --read-only=false, 'readOnly':false
          backup target set a --rate 1Mi, 'rate':'1Mi'
          """)
  void anEditKeepsAllOtherFields(String command, String change) throws IOException {
    String others = "'keep':60,'group':true,'volumes':['*'],'ca':'x','encrypted':true,'newer':1";
    var result = run(command, "200 {'spec':{" + others + "}}");
    assertThat(result.bodies().get(1).replace('"', '\'')).isEqualTo("{%s,%s}", others, change);
  }

  @Test
  void aCompleteSetStillReplaces() throws IOException {
    assertThat(run("schedule set a --cron @daily --keep-daily 2", "200 {}").bodies())
        .containsExactly("{\"keep\":1,\"cron\":\"@daily\",\"keepDaily\":2}");
    assertThat(run("schedule set a --keep 2", MISSING).error()).contains("--cron");
  }

  @Test
  void severalAreDeletedOnlyIfAllExist() throws IOException {
    for (String noun : List.of("volume", "snapshot", "backup")) {
      var result = run(noun + " delete a b --yes", "200 {'id':'1'}", MISSING);
      assertThat(result.exitCode()).isEqualTo(3);
      assertThat(result.requests()).allMatch(it -> it.startsWith("GET"));
    }
    assertThat(run("snapshot delete a b 2 --yes", "200 {'id':'1'}", "200 {'id':'2'}").requests())
        .filteredOn(it -> it.startsWith("DELETE"))
        .hasSize(2)
        .doesNotHaveDuplicates();
  }

  @Test
  void replicasAreAlsoAnOption() throws IOException {
    assertThat(run("volume create a --size 1G --replicas 2", "200 {}").bodies().getFirst())
        .contains("\"ashlar.io/replicas\":\"2\"");
    assertThat(run("volume create a --size 1G --replicas 2 replicas=1", "200 {}").exitCode())
        .isEqualTo(2);
  }
}
