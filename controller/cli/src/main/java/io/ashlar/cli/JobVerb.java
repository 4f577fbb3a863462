package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.Failures.Failure;
import java.util.List;
import java.util.function.Predicate;
import picocli.CommandLine.Option;

/** A command that starts work in the cluster, and follows its progress. */
abstract class JobVerb extends Verb {
  @Option(
      names = "--wait",
      negatable = true,
      defaultValue = "true",
      fallbackValue = "true",
      description = "Show progress until the work has ended. Default: true.")
  private boolean wait;

  /** Polls an object while it is busy, through restarts of the controller. */
  final JsonNode follow(Api api, String path, String label, Predicate<JsonNode> busy)
      throws Failure, InterruptedException {
    try (ProgressLine progress = new ProgressLine(notes())) {
      JsonNode now = poll(api, path);
      while (wait && busy.test(now)) {
        if (now.path("totalBytes").asLong() > 0 && !is(now, "node", "")) {
          progress.transfer(label, now.path("doneBytes").asLong(), now.path("totalBytes").asLong());
        } else if (!is(now, "message", "")) {
          progress.show("retrying: " + now.path("message").asText());
        }
        api.pauseUnlessOver((label + " " + now.path("message").asText()).strip());
        now = poll(api, path);
      }
      return now;
    }
  }

  private static JsonNode poll(Api api, String path) throws Failure, InterruptedException {
    while (true) {
      try {
        return api.get(path);
      } catch (Failure failed) {
        if (failed.exitCode() != Failures.NO_CONTROLLER) {
          throw failed;
        }
        api.pauseUnlessOver(failed.getMessage());
      }
    }
  }

  static boolean is(JsonNode object, String field, String... values) {
    return List.of(values).contains(object.path(field).asText());
  }

  static Failure failure(String what, JsonNode object, String remedy) {
    return new Failure(
        Failures.NOT_DONE,
        Terminal.printable(what + ": " + object.path("message").asText()),
        remedy);
  }
}
