package io.ashlar.cli.view;

import io.ashlar.cli.client.generated.Mirror;
import io.ashlar.cli.client.generated.MirrorSpec;
import io.ashlar.cli.client.generated.MirrorVolume;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Mirrors as text. */
public final class MirrorView implements View<Mirror> {
  @Override
  public List<String> columns() {
    return List.of("NAME", "SELECTS", "STATE", "VOLUMES", "DATA-AS-OF", "LAG", "MESSAGE");
  }

  @Override
  public List<String> row(Mirror mirror) {
    return Stream.of(
            mirror.name(),
            selection(mirror.spec()),
            mirror.state().toString(),
            String.valueOf(mirror.volumes().size()),
            mirror.dataAt().orElse(""),
            lag(mirror),
            mirror.message())
        .map(Tables::orDash)
        .toList();
  }

  @Override
  public String details(Mirror mirror) {
    MirrorSpec spec = mirror.spec();
    String fields =
        Tables.aligned(
            Stream.of(
                    List.of("Name:", mirror.name()),
                    List.of("Target:", spec.target()),
                    List.of("Selects:", selection(spec)),
                    List.of("Excludes:", String.join(",", spec.exclude().orElse(List.of()))),
                    List.of("Storage class:", spec.storageClass().orElse("")),
                    List.of("Key secret:", spec.keySecret().orElse("")),
                    List.of("Follows cluster:", spec.cluster().orElse("")),
                    List.of("Role:", spec.role().orElse("")),
                    List.of("State:", mirror.state().toString()),
                    List.of("Data as of:", mirror.dataAt().orElse("")),
                    List.of("Lag:", lag(mirror)),
                    List.of("Message:", mirror.message()))
                .filter(it -> !it.getLast().isEmpty())
                .toList());
    if (mirror.volumes().isEmpty()) {
      return fields;
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("MEMBER", "VOLUME", "BACKUP"));
    for (MirrorVolume volume : mirror.volumes()) {
      rows.add(List.of(volume.member(), volume.volumeName(), Tables.orDash(volume.backup())));
    }
    return fields + "\n" + Tables.aligned(rows);
  }

  private static String lag(Mirror mirror) {
    return mirror.lagSeconds().map(it -> it + "s").orElse("");
  }

  private static String selection(MirrorSpec spec) {
    return Stream.concat(
            Stream.concat(spec.namespace().stream(), spec.selector().stream()),
            spec.volumes().orElse(List.of()).stream())
        .filter(it -> !it.isEmpty())
        .collect(Collectors.joining(","));
  }
}
