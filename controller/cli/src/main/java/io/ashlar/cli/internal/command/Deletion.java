package io.ashlar.cli.internal.command;

import io.ashlar.cli.internal.Failure;
import io.ashlar.cli.internal.client.Api;
import io.ashlar.cli.internal.client.binding.ApiObject;
import io.ashlar.cli.internal.client.binding.Call;
import io.ashlar.cli.internal.view.Terminal;
import picocli.CommandLine.Option;

/** Deletes an object after confirmation. */
public abstract class Deletion<T extends ApiObject> extends Verb {
  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  /** Looks up the name or id that the user gave. */
  protected abstract Call<T> find();

  /** Deletes by id, since the name may have been reused after the lookup. */
  protected abstract Call<?> delete(T found);

  /** Identifies the object to the user, with its kind. */
  protected abstract String describe(T found);

  @Override
  protected final void run(Api api) throws Failure, InterruptedException {
    T found = api.call(find());
    String what = Terminal.printable(describe(found));
    if (!yes) {
      Confirmation.ask("Delete " + what + " and all its data?", what + " was not deleted");
    }
    api.send(delete(found));
    out().println(what + " " + outcome(api, found));
  }

  protected String outcome(Api api, T deleted) throws InterruptedException {
    return "is deleted";
  }
}
