package io.ashlar.cli.view;

import io.ashlar.cli.client.generated.Checklist;
import io.ashlar.cli.client.generated.ChecklistItem;
import io.ashlar.cli.client.generated.FindingVolume;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The production checklist as text. */
public final class ChecklistView {
  private static final int VOLUMES_SHOWN = 4;

  private ChecklistView() {}

  public static String text(Checklist checklist, boolean allVolumes) {
    List<List<String>> rows = new ArrayList<>(List.of(List.of("CHECK", "RESULT", "DETAIL")));
    for (ChecklistItem item : checklist.items()) {
      rows.add(List.of(item.name(), item.result().text(), item.message()));
      Stream.of(volumes(item.volumes(), allVolumes), item.remedy())
          .filter(it -> !it.isEmpty())
          .forEach(it -> rows.add(List.of("", "", it)));
    }
    return Tables.aligned(rows);
  }

  private static String volumes(List<FindingVolume> volumes, boolean all) {
    int shown = all ? volumes.size() : VOLUMES_SHOWN;
    return volumes.stream().limit(shown).map(FindingVolume::name).collect(Collectors.joining(", "))
        + (volumes.size() > shown ? " and more; -o wide shows all" : "");
  }
}
