package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.Failures.Failure;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** One command: asks the controller, and prints what it says. */
abstract class Verb implements Callable<Integer> {
  @Mixin private Server server;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "table|json|yaml",
      defaultValue = "table",
      description = "For people, or for programs: ${COMPLETION-CANDIDATES}.")
  private Format format;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "300",
      description = "How long work is waited for that takes its time. Default: ${DEFAULT-VALUE}.")
  private int timeoutSeconds;

  @Spec private CommandSpec spec;

  /** Does it; throws if it was not done. */
  abstract void run(Api api) throws Failure, InterruptedException;

  @Override
  public final Integer call() throws Failure, InterruptedException {
    try (Api api = new Api(server, Duration.ofSeconds(timeoutSeconds))) {
      run(api);
      return 0;
    } finally {
      out().flush();
    }
  }

  final PrintWriter out() {
    return spec.commandLine().getOut();
  }

  /** For what is not the result. */
  final PrintWriter notes() {
    return spec.commandLine().getErr();
  }

  final void print(JsonNode object, View view) {
    out().print(format.text(object, view));
  }

  static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }
}
