package io.ashlar.cli.command;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.binding.ApiObject;
import io.ashlar.cli.client.binding.Document;
import io.ashlar.cli.client.binding.ItemList;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.support.Program;
import io.ashlar.cli.view.Format;
import io.ashlar.cli.view.Terminal;
import io.ashlar.cli.view.View;
import io.ashlar.model.Durations;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** A command that uses the controller's API. */
public abstract class Verb implements Callable<Integer> {
  @Mixin private ConnectionOptions server;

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
  protected abstract void run(Api api) throws Failure, InterruptedException;

  @Override
  public final Integer call() throws Failure, InterruptedException {
    Duration limit = timeout();
    try (Api api = new Api(server.address(), server.connect(), limit)) {
      NamespaceScope.apply(api, spec);
      run(api);
      return 0;
    } finally {
      out().flush();
    }
  }

  protected final Duration timeout() {
    return duration(timeout);
  }

  protected static Duration duration(String text) {
    return text.matches("[0-9]{1,10}")
        ? Duration.ofSeconds(Integer.parseInt(text))
        : Durations.parse(text);
  }

  protected final boolean isGiven(String option) {
    return spec.commandLine().getParseResult().hasMatchedOption(option);
  }

  /** The one of {@code -n}, or else of the kubeconfig. */
  protected final Optional<String> namespace() throws Failure, InterruptedException {
    String given = NamespaceScope.of(spec);
    return given.isEmpty() ? server.contextNamespace() : Optional.of(given);
  }

  final boolean usesKubernetes() {
    return server.usesKubernetes();
  }

  /** Whether the table names claims, and leaves out generated names and ids. */
  protected final boolean isCompact(Api api) {
    return format == Format.table && api.kubernetes().isPresent();
  }

  protected final Format format() {
    return format;
  }

  protected final PrintWriter out() {
    return spec.commandLine().getOut();
  }

  /** Standard error, for progress and hints. */
  protected final PrintWriter notes() {
    return spec.commandLine().getErr();
  }

  protected final <T extends ApiObject> void print(T object, View<T> view) {
    out().print(format.render(object, () -> Program.asTyped(view.details(object))));
  }

  /** For a result that has no view. */
  protected final void print(ApiObject object, String text) {
    out().print(format.render(object, () -> Program.asTyped(text)));
  }

  /** Reads one object by the name that the user gave. */
  protected interface Lookup<T> {
    T find(String name) throws Failure, InterruptedException;
  }

  /**
   * One object in detail. Like kubectl, several as a list, and an error for the missing ones after
   * it.
   */
  protected final <T extends ApiObject> void printNamed(
      List<String> names, Lookup<T> lookup, View<T> view) throws Failure, InterruptedException {
    printGroups(names, name -> List.of(lookup.find(name)), view);
  }

  /** The same, where a name may stand for several objects. */
  protected final <T extends ApiObject> void printGroups(
      List<String> names, Lookup<List<T>> lookup, View<T> view)
      throws Failure, InterruptedException {
    if (names.size() == 1) {
      List<T> members = lookup.find(names.getFirst());
      if (members.size() == 1) {
        print(members.getFirst(), view);
      } else {
        printList(members, view);
      }
      return;
    }
    List<T> found = new ArrayList<>();
    List<String> missing = new ArrayList<>();
    for (String name : names) {
      try {
        found.addAll(lookup.find(name));
      } catch (Failure failed) {
        if (failed.exitCode() != ExitCodes.NOT_FOUND) {
          throw failed;
        }
        missing.add(failed.getMessage());
      }
    }
    if (!found.isEmpty()) {
      printList(found, view);
    }
    if (!missing.isEmpty()) {
      throw new Failure(ExitCodes.NOT_FOUND, String.join("; ", missing));
    }
  }

  protected final <T extends ApiObject> void printList(ItemList<T> list, View<T> view) {
    out().print(format.render(list, () -> table(list.items(), view)));
  }

  protected final <T extends ApiObject> void printList(List<T> objects, View<T> view) {
    out().print(format.render(Document.listOf(objects), () -> table(objects, view)));
  }

  /** Like kubectl, has no header without rows, and says so on standard error. */
  protected final <T extends ApiObject> String table(List<T> objects, View<T> view) {
    if (objects.isEmpty()) {
      noteEmptyList();
      return "";
    }
    return view.table(objects);
  }

  final void noteEmptyList() {
    String namespace = Terminal.printable(NamespaceScope.of(spec));
    notes()
        .println("None found" + (namespace.isEmpty() ? "." : " in namespace " + namespace + "."));
  }
}
