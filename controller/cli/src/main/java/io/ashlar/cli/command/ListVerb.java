package io.ashlar.cli.command;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.binding.ApiObject;
import io.ashlar.cli.client.binding.ItemList;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.Format;
import io.ashlar.cli.view.Terminal;
import io.ashlar.cli.view.View;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Option;

/** A command that lists objects, with the options that all lists share. */
public abstract class ListVerb<T extends ApiObject> extends Verb {
  private static final Duration WATCH_INTERVAL = Duration.ofSeconds(2);

  @Option(names = "--no-headers", description = "Leave out the table's first line.")
  private boolean noHeaders;

  @Option(
      names = {"-w", "--watch"},
      description = "Keep printing new and changed rows, until Ctrl-C or an explicit --timeout.")
  private boolean watch;

  private final View<T> view;
  private final Function<T, String> reference;

  /**
   * @param reference for {@code -o name}: what other commands take, and only one object has
   */
  protected ListVerb(View<T> view, Function<T, String> reference) {
    this.view = view;
    this.reference = reference;
  }

  protected abstract ItemList<T> fetch(Api api) throws Failure, InterruptedException;

  protected View<T> view(Api api) {
    return view;
  }

  protected boolean watches() {
    return watch;
  }

  /** Called when a watched object leaves the list. */
  protected void gone(String name) {
    notes().println(Terminal.printable(name) + " is no longer listed");
  }

  @Override
  protected final void run(Api api) throws Failure, InterruptedException {
    ItemList<T> list = fetch(api);
    if (format().isText() && list.items().isEmpty() && !watches()) {
      noteEmptyList();
    } else if (format().isText() && !noHeaders) {
      out().println(view(api).table(list.items()).lines().findFirst().orElseThrow());
    }
    printRows(view(api), list, _ -> true);
    if (watches()) {
      watch(api, list.items());
    }
  }

  private void watch(Api api, List<T> first) throws Failure, InterruptedException {
    long start = System.nanoTime();
    List<T> shown = first;
    boolean connected = true;
    while (!out().checkError()
        && !(isGiven("--timeout") && System.nanoTime() - start >= timeout().toNanos())) {
      Thread.sleep(WATCH_INTERVAL);
      try {
        ItemList<T> list = fetch(api);
        printChanges(view(api), shown, list);
        shown = list.items();
        connected = true;
      } catch (Failure failed) {
        if (failed.exitCode() != ExitCodes.NO_CONTROLLER) {
          throw failed;
        }
        if (connected) {
          notes().println("retrying: " + Terminal.printable(failed.getMessage()));
        }
        connected = false;
      }
    }
  }

  private void printChanges(View<T> layout, List<T> before, ItemList<T> now) {
    Function<T, List<Object>> state = it -> List.of(reference.apply(it), layout.row(it));
    Set<List<Object>> known = before.stream().map(state).collect(Collectors.toSet());
    Predicate<T> changed = it -> !known.contains(state.apply(it));
    if (now.items().stream().anyMatch(changed)) {
      out().print(format() == Format.yaml ? "---\n" : "");
      printRows(layout, now, changed);
    }
    Set<String> listed = now.items().stream().map(reference).collect(Collectors.toSet());
    before.stream().map(reference).filter(it -> !listed.contains(it)).forEach(this::gone);
  }

  /** Lays out the whole table, so that the columns of a watch keep their widths. */
  private void printRows(View<T> layout, ItemList<T> list, Predicate<T> wanted) {
    List<T> items = list.items();
    switch (format()) {
      case json, yaml -> printList(list.filter(wanted), layout);
      case name ->
          items.stream()
              .filter(wanted)
              .map(reference)
              .map(Terminal::printable)
              .forEach(out()::println);
      case table, wide -> {
        List<String> rows = layout.table(items).lines().skip(1).toList();
        IntStream.range(0, items.size())
            .filter(i -> wanted.test(items.get(i)))
            .mapToObj(rows::get)
            .forEach(out()::println);
      }
    }
  }
}
