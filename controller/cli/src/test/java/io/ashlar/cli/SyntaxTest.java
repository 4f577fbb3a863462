package io.ashlar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cli.command.syntax.Completion;
import io.ashlar.cli.command.syntax.Invocation;
import io.ashlar.cli.support.CannedServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** What a kubectl user types either works or is explained. */
final class SyntaxTest {
  private static final CommandLine ROOT = Main.commandLine();

  @TempDir Path folder;

  private static List<String> words(String line) {
    return List.of(line.split(" ", -1));
  }

  private static Stream<CommandLine> all(CommandLine command) {
    return Stream.concat(
        Stream.of(command), command.getSubcommands().values().stream().flatMap(SyntaxTest::all));
  }

  private static CommandLine parserFor(String line) {
    return Main.commandLine(Invocation.mayName(words(line)));
  }

  @Test
  void aPartialParserHasTheSameHelpAndLosesNoOption() {
    for (String line : List.of("--help", "volume", "backup target", "volume set")) {
      assertThat(Invocation.of(parserFor(line), words(line)).command().getUsageMessage())
          .isEqualTo(Invocation.of(ROOT, words(line)).command().getUsageMessage());
    }
    assertThat(all(new CommandLine(Main.class)).filter(it -> !it.getSubcommands().isEmpty()))
        .allSatisfy(it ->
            assertThat(it.getCommandSpec().optionsMap())
                .containsOnlyKeys("-h", "--help", "-V", "--version"));
  }

  /** Only parses, so that a line that is valid after all reaches no controller. */
  private static String refusal(String line) {
    StringWriter error = new StringWriter();
    CommandLine root = parserFor(line).setErr(new PrintWriter(error)).setExecutionStrategy(_ -> 0);
    assertThat(root.execute(Invocation.of(root, words(line)).words())).isEqualTo(2);
    return error.toString();
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          volume describe db, volume get db
          volume ls, volume list
          volumes rm a b, volume delete a b
          get volumes, volume list
          get volumes -n shop -l app=db, volume list -n shop -l app=db
          -n shop get volume db, volume get -n shop db
          get -ojson nodes -A, node list -ojson -A
          get volume/plain, volume get plain
          describe volumes/shop/data, volume get shop/data
          get target/s3, backup target get s3
          delete snapshot/a -o json snapshots/b, snapshot delete a -o json b
          volume get node/data, volume get node/data
          get targets, backup target list
          get trash, trash list
          get events -f, events -f
          delete snapshot a, snapshot delete a
          -o json volume list, volume list -o json
          volume --context=x get -- a, volume get --context=x -- a
          backup ls monday, backup ls monday
          backup restores, backup list-restores
          volume promote a n, volume salvage a n
          volume get ls, volume get ls
          --as dana volume rewind a --to b --as c, volume rewind --as-user dana a --to b --as c
          """)
  void otherSpellingsNameTheSameCommand(String typed, String canonical) {
    CommandLine root = parserFor(typed);
    String[] words = Invocation.of(root, words(typed)).words();
    assertThat(String.join(" ", words)).isEqualTo(canonical);
    assertThat(root.parseArgs(words).errors()).isEmpty();
  }

  @Test
  void randomWordsAreNeverLostAndACommandKeepsItsArguments() {
    List<String> pool =
        words(
            "get delete describe volume volumes backup targets ls events -o -n -A -- --as x "
                + " --server=x");
    Random random = new Random(1);
    for (CommandLine command : all(ROOT).filter(it -> it.getSubcommands().isEmpty()).toList()) {
      for (int i = 0; i < 50; i++) {
        List<String> noise =
            random.ints(random.nextInt(6), 0, pool.size()).mapToObj(pool::get).toList();
        assertThat(Collections.frequency(List.of(Invocation.of(ROOT, noise).words()), "x"))
            .as("%s", noise)
            .isEqualTo(Collections.frequency(noise, "x"));
        List<String> line =
            Stream.concat(
                    words(command.getCommandSpec().qualifiedName()).stream().skip(1),
                    noise.stream())
                .toList();
        assertThat(Invocation.of(ROOT, line).words()).containsExactlyElementsOf(line);
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          volume clone a b, --from-volume
          undo, ashlar restore
          volume lsit, Did you mean 'list'?
          volme list, Did you mean 'volume'?
          get pods, kind of object
          volume list --stat x, Did you mean '--state'?
          volume create x --size 1G --compression lz4, compression=VALUE
          volume set x --replicas 2, replicas=VALUE
          volume set x --replicas=2, replicas=VALUE
          volume create db --size 1G -n shop, NAMESPACE/CLAIM
          node list -n shop, not work by namespace
          get volumes --sort-by=.name, jq
          delete volume a --ignore-not-found, exit code 3
          cordon node1, ashlar node cordon NODE
          delete volume/a snapshot/b, one kind of object
          volume verify a b, unexpected argument 'b'
          volume list -o jsonpath={.items}, jq
          backup ls, backup list
          """)
  void aMistakeGetsAShortHint(String line, String hint) {
    String error = refusal(line);
    assertThat(error).contains(hint, "--help").doesNotContain("index");
    assertThat(error.lines()).hasSizeLessThanOrEqualTo(3);
  }

  @Test
  void nothingDestructiveIsSuggested() {
    assertThat(
            List.of(
                "volume delet a",
                "trash purg",
                "cluster discar",
                "volume promot",
                "volume detach a --forc"))
        .allSatisfy(it -> assertThat(refusal(it)).doesNotContain("Did you mean"));
  }

  @Test
  void helpReachesNestedCommandsAndHasOneStyle() {
    StringWriter out = new StringWriter();
    assertThat(Main.commandLine().setOut(new PrintWriter(out)).execute("help", "volume", "create"))
        .isZero();
    assertThat(out.toString())
        .contains("--from-snapshot", "unix:///var/lib/ashlar/controller/api.sock");
    assertThat(all(ROOT).filter(it -> !it.getCommandSpec().usageMessage().hidden()))
        .allSatisfy(it ->
            assertThat(it.getUsageMessage()).doesNotContainPattern("<[a-zA-Z]+>|(unix|https):\\n"));
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          volume set db comp, compression=
          volume set db compression=z, compression=zstd
          volume list --state Deg, Degraded
          volume list --state=H, --state=Healthy
          get snap, snapshot
          help volume cr, create
          """)
  void parametersAndValuesAreCompleted(String line, String candidate) {
    assertThat(Completion.candidates(parserFor(line), words(server() + line)))
        .containsExactly(candidate);
  }

  private String server() {
    return "--server=unix://" + folder.resolve("s") + " ";
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          volume get -o json d, /volumes
          get volume d, /volumes
          volume rollback a d, /snapshots
          backup delete a d, /backups
          node drain d, /nodes
          trash restore d, /trash
          schedule suspend d, /schedules
          backup create a --target d, targets
          """)
  void namesAreCompletedFromTheCluster(String line, String path) throws IOException {
    try (CannedServer server =
        new CannedServer(
            folder.resolve("s"),
            "200 {\"items\":[{\"name\":\"db\"},{\"name\":\"d b\"},{\"name\":\"web\"}]}")) {
      assertThat(Completion.candidates(parserFor(line), words(server() + line)))
          .containsExactly("db");
      assertThat(server.requests()).singleElement().asString().startsWith("GET").contains(path);
    }
  }

  @Test
  void completionIsSilentWithoutAController() {
    assertThat(Completion.candidates(ROOT, words(server() + "volume get d"))).isEmpty();
  }

  @Test
  void theHelpLeadsWithTwentyCommandsThatExist() {
    CommandLine root = Main.commandLine();
    List<String> everyday =
        root.getUsageMessage()
            .lines()
            .dropWhile(it -> !it.startsWith("Everyday"))
            .skip(1)
            .takeWhile(it -> !it.isBlank())
            .toList();

    assertThat(everyday).hasSize(20);
    for (String line : everyday) {
      CommandLine command = root;
      for (String word : line.strip().split("  +")[0].split(" ")) {
        assertThat(command.getSubcommands()).as(line).containsKey(word);
        command = command.getSubcommands().get(word);
      }
    }
  }
}
