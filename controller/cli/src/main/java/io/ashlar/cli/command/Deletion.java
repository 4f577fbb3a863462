package io.ashlar.cli.command;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.binding.ApiObject;
import io.ashlar.cli.client.binding.Call;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.Terminal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** Deletes objects after one confirmation. If one of them does not exist, none is deleted. */
public abstract class Deletion<T extends ApiObject> extends Verb {
  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  /** Looks up the names or ids that the user gave. */
  protected abstract List<T> find(Api api) throws Failure, InterruptedException;

  /** Deletes by id, since the name may have been reused after the lookup. */
  protected abstract Call<?> delete(T found);

  /** Identifies the object to the user, with its kind. */
  protected abstract String describe(T found);

  @Override
  protected final void run(Api api) throws Failure, InterruptedException {
    Map<String, T> byRequest = new LinkedHashMap<>(); // a name and an id may mean one object
    for (T found : find(api)) {
      byRequest.putIfAbsent(delete(found).target(), found);
    }
    if (!yes) {
      Confirmation.askToDelete(byRequest.values().stream().map(this::describe).toList());
    }
    for (T found : byRequest.values()) {
      api.send(delete(found));
      out().println(Terminal.printable(describe(found)) + " " + outcome(api, found));
    }
  }

  protected String outcome(Api api, T deleted) throws InterruptedException {
    return "is deleted";
  }
}
