package io.ashlar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cli.command.syntax.Invocation;
import io.ashlar.cli.support.CannedServer;
import io.ashlar.keys.Keyring;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RecoveryKitCommandsTest {
  private static final String KEY = "A".repeat(43) + "=";
  private static final String NO_CLUSTER_KEY = "200 {}";
  private static final String AVAILABLE = "200 {'state':'available','spec':{'readOnly':true}}";

  @TempDir Path folder;

  private record Run(int exitCode, String output, String error, List<String> requests) {}

  private Run run(String arguments, String... responses) throws IOException {
    Path socket = folder.resolve("s");
    Files.deleteIfExists(socket);
    StringWriter output = new StringWriter();
    StringWriter error = new StringWriter();
    String[] words =
        "cluster recovery-kit %s --server=unix://%s".formatted(arguments, socket).split(" ");
    try (CannedServer server =
        new CannedServer(
            socket, Stream.of(responses).map(it -> it.replace('\'', '"')).toArray(String[]::new))) {
      int exitCode =
          Main.commandLine(Invocation.mayName(List.of(words)))
              .setOut(new PrintWriter(output))
              .setErr(new PrintWriter(error))
              .execute(words);
      return new Run(exitCode, output.toString(), error.toString(), server.requests());
    }
  }

  private static String target(String name, String url, String keys) {
    return "{'name':'%s','spec':{'url':'%s'},'volumeKeys':[%s]}".formatted(name, url, keys);
  }

  private static String items(String... items) {
    return "200 {'items':[%s]}".formatted(String.join(",", items));
  }

  private Run restoreBeside(String... targets) throws IOException {
    Path kit = folder.resolve("kit");
    String saved = items(target("offsite", "file:///saved", ""));
    assertThat(run(kit.toString(), NO_CLUSTER_KEY, saved, items(), saved).output())
        .contains("It opens your backups");
    return run(
        "--restore %s --dir %s".formatted(kit, folder),
        NO_CLUSTER_KEY,
        items(targets),
        AVAILABLE,
        AVAILABLE);
  }

  @Test
  void aTargetOfTheSameNameElsewhereIsNotTheKitsTarget() throws IOException {
    String other = target("offsite", "file:///other", "");
    Run first = restoreBeside(other);

    assertThat(first.output()).contains("points to file:///other", "offsite-kit is available");
    assertThat(first.requests()).anyMatch(it -> it.matches("PUT .*/offsite-kit\\b.*"));
    assertThat(restoreBeside(other, target("offsite-kit", "file:///saved", "")).requests())
        .noneMatch(it -> it.startsWith("PUT"));
  }

  @Test
  void aTargetAtTheSameLocationIsKept() throws IOException {
    Run run = restoreBeside(target("offsite", "file:///saved/", ""));

    assertThat(run.output()).contains("Target offsite is available");
    assertThat(run.requests()).noneMatch(it -> it.startsWith("PUT"));
  }

  @Test
  void aKitHoldsTheKeyOfAMirrorAndNamesTheKeysThatItLacks() throws IOException {
    Path key = Files.writeString(folder.resolve("key"), "encryption-key=" + KEY);
    String held = Keyring.of(Map.of("encryption-key", KEY), Optional.empty()).newKey().wrappedBy();
    String targets =
        items(target("offsite", "file:///saved", "'%s','ashlar:0123','vault:v1'".formatted(held)));
    Run run =
        run(
            folder.resolve("kit").toString(),
            NO_CLUSTER_KEY,
            targets,
            items("{'spec':{'keySecret':'%s'}}".formatted(key)),
            targets);

    assertThat(run.exitCode()).isZero();
    assertThat(run.output()).doesNotContain("It opens your backups");
    assertThat(run.error())
        .contains("ashlar:0123 (target offsite)", "vault:v1")
        .doesNotContain(held);
  }
}
