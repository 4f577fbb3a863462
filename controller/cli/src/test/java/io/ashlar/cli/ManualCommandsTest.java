package io.ashlar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cli.command.syntax.Invocation;
import io.ashlar.cli.support.CannedServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** The command reference is what the parser says, and the manual's commands parse. */
final class ManualCommandsTest {
  private static final Path DOCS = Path.of("../../docs");
  private static final Pattern BLOCK = Pattern.compile("(?s)```(\\w*)\n(.*?)```");
  private static final Pattern EXAMPLE =
      Pattern.compile(
          "(?m)(?:^ *|\\$ |[$<]\\(|[|&;] |-- |sudo )(?:kubectl )?ashlar ((?:'[^'\n"
              + "]*'|\"[^\"\n"
              + "]*\"|[^#|&;<>)\n"
              + "])+)");
  private static final Pattern MENTION = Pattern.compile("`(?:kubectl )?ashlar ([^`]+)`");
  private static final Pattern WORD = Pattern.compile("(?:'[^']*'|\"[^\"]*\"|\\S)+");

  /** What the launcher gives to other programs, and format headers such as "ashlar links 1". */
  private static final Pattern NOT_CLI =
      Pattern.compile(
          "(controller|device-holder|nfs-gateway|iscsi-target|node daemon|node"
              + " --|local-volume|backup-export|disk inspect).*|[a-z ]+ 1");

  /** These use nothing but the API, so they are safe to run against a canned server. */
  private static final Pattern RUNNABLE =
      Pattern.compile(
          "(schedule|snapshot|trash|operation|volume (rewind|history)|cluster recover"
              + "|backup (target|create|verify|restore|restore-namespace|promote|demote))( .*)?");

  private final CommandLine root = Main.commandLine();

  @TempDir Path folder;

  @Test
  void everyCommandInTheManualParses() throws IOException {
    List<String> problems = new ArrayList<>();
    int examples = 0;
    try (Stream<Path> files = Files.walk(DOCS)) {
      for (Path page :
          Stream.concat(files, Stream.of(DOCS.resolveSibling("README.md")))
              .filter(it -> it.toString().endsWith(".md"))
              .toList()) {
        String text = Files.readString(page);
        examples += examples(text).size();
        problems(text).forEach(it -> problems.add(DOCS.relativize(page) + ": " + it));
      }
    }
    assertThat(problems).isEmpty();
    assertThat(examples).isGreaterThan(150);
  }

  /** A Kubernetes user has only the plugin on the path. */
  @Test
  void onlyExamplesForMachinesWithoutKubernetesOmitKubectl() throws IOException {
    Pattern exempt = Pattern.compile("(?i)without (Kubernetes|a cluster)|not on Kubernetes");
    List<String> bare = new ArrayList<>();
    try (Stream<Path> files = Files.walk(DOCS)) {
      for (Path page : files.filter(it -> it.toString().endsWith(".md")).toList()) {
        if (page.endsWith("standalone.md") || page.startsWith(DOCS.resolve("internals"))) {
          continue;
        }
        for (String section : Files.readString(page).split("(?m)^(?=## )", -1)) {
          if (!exempt.matcher(section).find()) {
            examples(section.replaceAll("kubectl ashlar |-- ashlar ", ""))
                .forEach(it -> bare.add(DOCS.relativize(page) + ": ashlar " + it));
          }
        }
      }
    }
    assertThat(bare).isEmpty();
  }

  @Test
  void wrongCommandsAreFound() {
    assertThat(
            problems(
                """
                Use `ashlar volume rewind`, not `ashlar volume undo` or `ashlar backup create --nothing`.
                ```console
                $ kubectl ashlar volume rewind data    # lacks --to
                $ ashlar volume rewind data \\
                  --to '1h ago' | cat
                $ ashlar schedule set hourly --cron @hourly --namespace shop    # lacks --keep
                ```
                """))
        .hasSize(4)
        .anyMatch(it -> it.contains("does not say what to keep"));
  }

  private static List<String> examples(String page) {
    return BLOCK
        .matcher(page.replace("\\\n", " "))
        .results()
        .flatMap(block ->
            block
                .group(2)
                .lines()
                .filter(it -> block.group(1).equals("sh") || it.strip().startsWith("$ ")))
        .flatMap(it -> EXAMPLE.matcher(it).results())
        .map(it -> it.group(1))
        .toList();
  }

  /** An example must be complete. A mention in a sentence may leave arguments out. */
  private List<String> problems(String page) {
    return Stream.concat(
            examples(page).stream().flatMap(it -> problems(it, true)),
            MENTION
                .matcher(BLOCK.matcher(page).replaceAll(""))
                .results()
                .flatMap(it -> problems(it.group(1).replace(" ...", ""), false)))
        .toList();
  }

  private Stream<String> problems(String line, boolean complete) {
    if (NOT_CLI.matcher(line).matches()) {
      return Stream.empty();
    }
    Invocation invocation =
        Invocation.of(
            root,
            WORD.matcher(line).results().map(it -> it.group().replaceAll("['\"]", "")).toList());
    if (complete && RUNNABLE.matcher(line).matches()) {
      return refusal(List.of(invocation.words())).map(it -> line + ": " + it).stream();
    }
    invocation.command().getCommandSpec().parser().collectErrors(true);
    return Stream.iterate(
            root.parseArgs(invocation.words()), Objects::nonNull, ParseResult::subcommand)
        .flatMap(it -> it.errors().stream())
        .filter(it -> complete || it instanceof UnmatchedArgumentException)
        .limit(1)
        .map(it -> line + ": " + it.getMessage());
  }

  /** Runs a command up to its first request, since it checks more than the parser does. */
  private Optional<String> refusal(List<String> words) {
    Path socket = folder.resolve("s");
    StringWriter error = new StringWriter();
    try (CannedServer server = new CannedServer(socket, "404 {}")) {
      var _ =
          Main.commandLine(Invocation.mayName(words))
              .setErr(new PrintWriter(error))
              .execute(
                  Stream.concat(words.stream(), Stream.of("--server=unix://" + socket))
                      .toArray(String[]::new));
      Files.delete(socket);
      return server.requests().isEmpty() ? Optional.of(error.toString()) : Optional.empty();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @Test
  void theReferenceHasEveryCommandAndOption() throws IOException {
    Path page = DOCS.resolve("reference/commands.md");
    String expected = new CommandReference(root).page();
    if (Boolean.getBoolean("ashlar.updateDocs")) {
      Files.writeString(page, expected);
    }
    assertThat(page).as("regenerate with -Dashlar.updateDocs=true").hasContent(expected);
  }
}
