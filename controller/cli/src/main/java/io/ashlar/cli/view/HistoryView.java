package io.ashlar.cli.view;

import io.ashlar.cli.client.generated.History;
import io.ashlar.cli.client.generated.HistoryVolume;
import io.ashlar.cli.client.generated.Hold;
import io.ashlar.cli.client.generated.RestorePoint;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Restore points as text. */
public final class HistoryView implements View<RestorePoint> {
  @Override
  public List<String> columns() {
    return List.of("TIME", "KIND", "NAME", "STATE", "HELD BY", "ID");
  }

  @Override
  public List<String> row(RestorePoint point) {
    return List.of(
        point.time().orElse("now"),
        point.kind() + point.target().map(it -> " in " + it).orElse(""),
        point.name(),
        point.state(),
        Tables.orDash(
            point.holds().stream().map(HistoryView::describe).collect(Collectors.joining(", "))),
        point.id());
  }

  private static String describe(Hold hold) {
    return hold.reason()
        + hold.by().map(it -> " (" + it + ")").orElse("")
        + hold.until().map(it -> " until " + it).orElse("");
  }

  /** One table for each volume. */
  public static String text(History history) {
    List<String> parts = new ArrayList<>();
    if (history.forked()) {
      parts.add(
          "The history has forked: a new claim of this name has to choose its restore point.\n");
    }
    for (HistoryVolume volume : history.volumes()) {
      List<RestorePoint> points =
          history.points().stream().filter(it -> it.volume().equals(volume.id())).toList();
      if (!points.isEmpty()) {
        parts.add(
            Terminal.printable(title(volume, history.cluster()))
                + "\n"
                + new HistoryView().table(points));
      }
    }
    return parts.isEmpty() ? "There are no restore points yet.\n" : String.join("\n", parts);
  }

  private static String title(HistoryVolume volume, String cluster) {
    return "Volume %s in %s%s%s:"
        .formatted(
            volume.id(),
            volume.cluster().isEmpty()
                ? "an unknown cluster"
                : (volume.cluster().equals(cluster) ? "this cluster (%s)" : "cluster %s")
                    .formatted(volume.cluster()),
            volume
                .predecessor()
                .map(it ->
                    ", from " + it + volume.forkPoint().map(number -> "@" + number).orElse(""))
                .orElse(""),
            volume.head() ? "" : ", replaced");
  }
}
