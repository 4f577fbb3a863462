package io.ashlar.cli.command.diagnostics;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.binding.ItemList;
import io.ashlar.cli.client.generated.Event;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.command.ClaimFilter;
import io.ashlar.cli.command.ListVerb;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.EventView;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ashlar events}. */
@Command(
    name = "events",
    mixinStandardHelpOptions = true,
    description = "Lists recent events and changes, newest first.")
public final class EventsCommand extends ListVerb<Event> {
  private static final int LIMIT_MAX = 1000;

  @Option(names = "--volume", paramLabel = "VOLUME", description = "Only events of this volume.")
  private String volume = "";

  @Option(names = "--node", paramLabel = "NODE", description = "Only events of this node.")
  private String node = "";

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "From 1 to 1000. Default: ${DEFAULT-VALUE}.")
  private int limit = 50;

  @Option(
      names = {"-f", "--follow"},
      description = "The same as --watch, which prints the oldest first.")
  private boolean follow;

  /** The limit applies only to the first response, so that a watch shows a burst in full. */
  private Set<Event> beyondLimit;

  @Mixin private ClaimFilter claims;

  EventsCommand() {
    super(new EventView(), Event::time);
  }

  @Override
  protected ItemList<Event> fetch(Api api) throws Failure, InterruptedException {
    require(limit >= 1 && limit <= LIMIT_MAX, "--limit must be from 1 to %s", LIMIT_MAX);
    List<Event> events =
        api.call(
                Operations.listEvents()
                    .volume(volume)
                    .node(node)
                    .limit(watches() || claims.isSet() ? LIMIT_MAX : limit))
            .filter(claims.byClaim(api, Event::claim))
            .items();
    if (beyondLimit == null) {
      beyondLimit = events.stream().skip(limit).collect(Collectors.toSet());
    }
    return watches()
        ? ItemList.of(events.reversed()).filter(it -> !beyondLimit.contains(it))
        : ItemList.of(events.stream().limit(limit).toList());
  }

  @Override
  protected boolean watches() {
    return follow || super.watches();
  }

  @Override
  protected void gone(String name) {
    // Old events expire all the time.
  }
}
