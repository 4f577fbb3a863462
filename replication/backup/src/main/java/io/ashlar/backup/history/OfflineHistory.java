package io.ashlar.backup.history;

import static io.ashlar.model.Invariants.require;

import io.ashlar.backup.Lineage;
import io.ashlar.backup.Manifest;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Chooses among a claim's backups from the repository alone, in the view of no cluster. Pure. */
public final class OfflineHistory {
  private record Line(List<Manifest> backups) implements VolumeLine {
    @Override
    public String volume() {
      return backups.getLast().volume().id();
    }

    @Override
    public Lineage lineage() {
      return backups.getLast().lineage().orElse(Lineage.root(""));
    }

    @Override
    public int tip() {
      return number(backups.getLast());
    }

    @Override
    public long tipMillis() {
      return backups.getLast().snapshot().createdMillis();
    }

    @Override
    public boolean isHandedOver() {
      return backups.getLast().role().equals(Manifest.FINAL);
    }

    String describe() {
      return "%s of %s%s"
          .formatted(
              backups.getLast().id(),
              Instant.ofEpochSecond(tipMillis() / 1000),
              lineage().cluster().isEmpty() ? "" : " from cluster " + lineage().cluster());
    }
  }

  private OfflineHistory() {}

  private static int number(Manifest backup) {
    return backup.snapshot().number();
  }

  /**
   * Empty if the claim has no backups.
   *
   * @param notes by volume
   * @throws IllegalArgumentException if the user has to choose
   */
  public static Optional<Manifest> newest(List<Manifest> ofClaim, Map<String, List<String>> notes) {
    List<Line> heads =
        VolumeLine.heads(
            ofClaim.stream()
                .sorted(Comparator.comparingInt(OfflineHistory::number))
                .collect(
                    Collectors.groupingBy(
                        it -> it.volume().id(), TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(Line::new)
                .toList(),
            _ -> false);
    require(
        heads.size() <= 1,
        "the claim's history has forked, so name one of its backups: %s",
        heads.stream().map(Line::describe).collect(Collectors.joining(", or ")));
    return heads.stream()
        .findFirst()
        .map(it -> newest(it, notes.getOrDefault(it.volume(), List.of())));
  }

  private static Manifest newest(Line head, List<String> notes) {
    return Reversion.ancestor(
            Lineage.EVERYTHING,
            HistoryNotes.reversions(notes),
            head.backups,
            OfflineHistory::number)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "a rewind discarded the data of the claim's backups, so name one, such as "
                    + head.describe()));
  }
}
