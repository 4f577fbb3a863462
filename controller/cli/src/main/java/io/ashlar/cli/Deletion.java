package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.Failures.Failure;
import picocli.CommandLine.Option;

/** Deletes an object after confirmation. */
abstract class Deletion extends Verb {
  @Option(names = "--yes", description = "Do not ask for confirmation.")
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
    String what = Terminal.printable(text(found));
    if (!yes) {
      requireMeant("Delete " + what + " and all its data?", what + " was not deleted");
    }
    // By its id: the name may be another one's by now.
    var _ = api.ask("DELETE", collection() + "/" + Api.part(found.path("id").asText()), null);
    out().println(what + " is deleted");
  }

  /** Fails unless a user at the terminal confirms. */
  static void requireMeant(String question, String otherwise) throws Failure {
    boolean meant =
        Terminal.console()
            .map(console -> console.readLine("%s (yes/no) ", question))
            .filter("yes"::equals)
            .isPresent();
    if (!meant) {
      throw new Failure(
          Failures.NOT_DONE,
          otherwise + ": this needs confirmation, and nobody said yes",
          "Add --yes to confirm.");
    }
  }
}
