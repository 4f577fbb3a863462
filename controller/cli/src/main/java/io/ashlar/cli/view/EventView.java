package io.ashlar.cli.view;

import io.ashlar.cli.client.generated.Event;
import java.util.List;

/** Events as text. */
public final class EventView implements View<Event> {
  @Override
  public List<String> columns() {
    return List.of("TIME", "SEVERITY", "REASON", "OBJECT", "USER", "MESSAGE");
  }

  @Override
  public List<String> row(Event event) {
    String object =
        event
            .claim()
            .map(Claims::name)
            .or(event::volumeName)
            .or(event::volume)
            .or(event::node)
            .orElse("-");
    return List.of(
        event.time().replaceFirst("\\.\\d+", ""),
        event.severity().text(),
        event.reason(),
        object,
        event.user().orElse("-"),
        event.message());
  }
}
