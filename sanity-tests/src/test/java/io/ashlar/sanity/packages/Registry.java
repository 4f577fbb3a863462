package io.ashlar.sanity.packages;

import static io.ashlar.sanity.fixture.Waits.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Debian's docker-registry on loopback. */
public final class Registry implements AutoCloseable {
  private final Process process;
  private final String address;

  /**
   * @param work holds its data, which several may share
   * @param port 0 for any
   * @param enter the command prefix that enters the machine that it runs on
   */
  public Registry(Path program, Path work, int port, List<String> enter) throws Exception {
    Path config =
        Files.writeString(
            Files.createTempFile(work, "config", ".yml"),
            """
            version: 0.1
            storage: {filesystem: {rootdirectory: "%s"}}
            http: {addr: "127.0.0.1:%d"}
            """
                .formatted(work.resolve("data"), port));
    Path log = Files.createTempFile(work, "registry", ".log");
    List<String> command = new ArrayList<>(enter);
    command.addAll(List.of(program.toString(), "serve", config.toString()));
    process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    Matcher listening = Pattern.compile("listening on (127\\.0\\.0\\.1:\\d+)").matcher("");
    await(() -> listening.reset(Files.readString(log)).find());
    address = listening.group(1);
  }

  public String address() {
    return address;
  }

  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
  }
}
