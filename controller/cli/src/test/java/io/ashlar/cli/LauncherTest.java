package io.ashlar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which program deploy/launch starts, in an installation whose Java prints its arguments. */
final class LauncherTest {
  @TempDir Path home;

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          node, cli.Main node
          node --help, cli.Main node --help
          node daemon --help, NodeMain --help
          node --node-id a --help, NodeMain --node-id a --help
          disk list, DiskMain list
          disk list --socket=s, DiskMain list --socket=s
          disk add f --size 1G, DiskMain add f --size 1G
          disk inspect --help, DiskMain inspect --help
          disk add --help, cli.Main disk add --help
          disk add f --node a, cli.Main disk add f --node a
          disk list -o json, cli.Main disk list -o json
          disk ls, cli.Main disk ls
          """)
  void theArgumentsChooseTheProgram(String arguments, String started) throws Exception {
    Path launch = Files.copy(Path.of("../../deploy/launch"), home.resolve("launch"));
    Path java = Files.createDirectories(home.resolve("jre/bin")).resolve("java");
    assertThat(Files.writeString(java, "#!/bin/sh\necho \"$@\"\n").toFile().setExecutable(true))
        .isTrue();
    Files.createDirectory(home.resolve("lib"));
    for (String file : List.of("id", "lib/cli.classpath", "lib/node.classpath")) {
      Files.writeString(home.resolve(file), "x\n");
    }
    List<String> command = new ArrayList<>(List.of("bash", launch.toString()));
    command.addAll(List.of(arguments.split(" ")));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    try (BufferedReader output = process.inputReader()) {
      assertThat(output.readLine()).endsWith(started);
    } finally {
      process.destroy();
    }
  }

  /** The JVM ignores a name that an upgrade of Netty has made stale. */
  @Test
  void theLoopThatIsExcludedFromCompilationExists() throws Exception {
    Process process = new ProcessBuilder("bash", "../../deploy/launch", "flags", "node").start();
    try (BufferedReader output = process.inputReader()) {
      Matcher excluded = Pattern.compile("=exclude,(\\S+)::(\\w+)").matcher(output.readLine());

      assertThat(excluded.find()).isTrue();
      assertThat(Class.forName(excluded.group(1))).hasDeclaredMethods(excluded.group(2));
    }
  }
}
