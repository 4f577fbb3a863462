package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.Failures.Failure;
import picocli.CommandLine.Option;

/** Deletes something for good, if whoever asks means it. */
abstract class Deletion extends Verb {
  @Option(names = "--yes", description = "Do not ask whether this is meant.")
  private boolean yes;

  /** Of the collection that it is in. */
  abstract String collection();

  /** As it was given: a name or an id. */
  abstract String wanted();

  /** Which one it is, with its kind. */
  abstract String text(JsonNode found);

  @Override
  final void run(Api api) throws Failure, InterruptedException {
    JsonNode found = api.get(collection() + "/" + Api.part(wanted()));
    String what = text(found);
    if (!yes) {
      requireMeant("Delete " + what + " with all data on it?", what + " was not deleted");
    }
    // By its id: the name may be another one's by now.
    var _ = api.ask("DELETE", collection() + "/" + Api.part(found.path("id").asText()), null);
    out().println(what + " is deleted");
  }

  /** Asks whoever sits at the terminal; without one nobody said yes. */
  static void requireMeant(String question, String otherwise) throws Failure {
    boolean meant =
        Terminal.console()
            .map(console -> console.readLine("%s (yes/no) ", question))
            .filter("yes"::equals)
            .isPresent();
    if (!meant) {
      throw new Failure(Failures.NOT_DONE, otherwise + ": nobody said yes", "Say so with --yes.");
    }
  }
}
