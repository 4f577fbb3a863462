package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.Failures.Failure;
import io.ashlar.model.Durations;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** A command that uses the controller's API. */
abstract class Verb implements Callable<Integer> {
  @Mixin private Server server;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      defaultValue = "table",
      description = "One of ${COMPLETION-CANDIDATES}.")
  private Format format;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      defaultValue = "300",
      description =
          "How long to wait: seconds, or a duration such as 1h. Default: ${DEFAULT-VALUE}.")
  private String timeout;

  @Spec private CommandSpec spec;

  /** Throws if the command fails. */
  abstract void run(Api api) throws Failure, InterruptedException;

  @Override
  public final Integer call() throws Failure, InterruptedException {
    try (Api api = new Api(server, timeout())) {
      run(api);
      return 0;
    } finally {
      out().flush();
    }
  }

  final Duration timeout() {
    return duration(timeout);
  }

  static Duration duration(String text) {
    return text.matches("[0-9]{1,10}")
        ? Duration.ofSeconds(Integer.parseInt(text))
        : Durations.parse(text);
  }

  final Format format() {
    return format;
  }

  final PrintWriter out() {
    return spec.commandLine().getOut();
  }

  /** Standard error, for progress and hints. */
  final PrintWriter notes() {
    return spec.commandLine().getErr();
  }

  final void print(JsonNode object, View view) {
    out().print(format.text(object, view));
  }

  /** For a result that is not a listing. */
  final void print(JsonNode object, String text) {
    out().print(format.isText() ? text : format.serialize(object));
  }

  static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }
}
