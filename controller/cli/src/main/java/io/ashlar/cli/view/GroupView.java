package io.ashlar.cli.view;

import io.ashlar.cli.client.binding.ApiObject;
import io.ashlar.cli.client.binding.ItemList;
import io.ashlar.cli.client.generated.Backup;
import io.ashlar.cli.client.generated.Snapshot;
import io.ashlar.model.ByteSizes;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Shows each group of snapshots or backups as one row, under its one name. */
public final class GroupView<T extends ApiObject> implements View<T> {
  private static final int CLAIMS_SHOWN = 3;

  private final List<String> columns;
  private final Function<T, String> groupOf;
  private final Function<List<T>, List<String>> row;
  private final Map<String, List<T>> groups = new HashMap<>();

  private GroupView(
      List<String> columns, Function<T, String> groupOf, Function<List<T>, List<String>> row) {
    this.columns = columns;
    this.groupOf = groupOf;
    this.row = row;
  }

  public static GroupView<Backup> ofBackups() {
    return new GroupView<>(
        List.of("NAME", "CLAIMS", "TARGET", "STATE", "UPLOADED", "CREATED", "VERIFIED"),
        it -> it.group().isEmpty() ? it.id() : it.group(),
        GroupView::backupRow);
  }

  public static GroupView<Snapshot> ofSnapshots() {
    return new GroupView<>(
        List.of("NAME", "CLAIMS", "SIZE", "CREATED", "RECLAIMABLE"),
        it -> it.group().orElse(it.id()),
        GroupView::snapshotRow);
  }

  /** Remembers the groups, and leaves the first member of each to stand for it. */
  public ItemList<T> collapse(ItemList<T> list) {
    Map<String, List<T>> found =
        list.items().stream()
            .collect(Collectors.groupingBy(groupOf, LinkedHashMap::new, Collectors.toList()));
    groups.putAll(found);
    return ItemList.of(found.values().stream().map(List::getFirst).toList());
  }

  /** The table of these members. */
  public String tableOf(List<T> members) {
    return table(collapse(ItemList.of(members)).items());
  }

  @Override
  public List<String> columns() {
    return columns;
  }

  @Override
  public List<String> row(T first) {
    return row.apply(groups.get(groupOf.apply(first)));
  }

  private static List<String> backupRow(List<Backup> members) {
    Backup first = members.getFirst();
    return List.of(
        members.size() == 1 ? first.name() : first.groupName().orElse(first.name()),
        claims(
            members,
            it -> it.claim().isEmpty() ? it.volumeName() : it.namespace() + "/" + it.claim()),
        first.target(),
        distinct(members, BackupView::state),
        ByteSizes.text(members.stream().mapToLong(Backup::uploadedBytes).sum()),
        first.createdAt(),
        distinct(members, it -> it.verification().text()));
  }

  private static List<String> snapshotRow(List<Snapshot> members) {
    Snapshot first = members.getFirst();
    boolean measured = members.stream().allMatch(it -> it.reclaimableBytes().isPresent());
    return List.of(
        members.size() == 1 ? first.name() : first.groupName().orElse(first.name()),
        claims(
            members,
            it ->
                Claims.nameOr(it.claim(), it.volumeName())
                    + (it.volumeDeleted() ? " (deleted)" : "")),
        ByteSizes.text(members.stream().mapToLong(Snapshot::sizeBytes).sum()),
        first.created(),
        measured
            ? ByteSizes.text(
                members.stream().mapToLong(it -> it.reclaimableBytes().orElseThrow()).sum())
            : "-");
  }

  private static <T> String claims(List<T> members, Function<T, String> claim) {
    int more = members.size() - CLAIMS_SHOWN;
    return members.stream()
        .map(claim)
        .sorted()
        .limit(CLAIMS_SHOWN)
        .collect(Collectors.joining(",", "", more > 0 ? " and " + more + " more" : ""));
  }

  /** A group is only as good as its worst member, so no member's value is hidden. */
  private static <T> String distinct(List<T> members, Function<T, String> value) {
    return members.stream().map(value).distinct().collect(Collectors.joining(","));
  }
}
