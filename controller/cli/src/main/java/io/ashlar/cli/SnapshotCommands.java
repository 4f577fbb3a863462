package io.ashlar.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.Failures.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar snapshot}. */
@Command(
    name = "snapshot",
    mixinStandardHelpOptions = true,
    description = "Takes, lists and deletes snapshots.",
    subcommands = {
      SnapshotCommands.Listing.class,
      SnapshotCommands.Get.class,
      SnapshotCommands.Create.class,
      SnapshotDelete.class,
      SnapshotDeleteRecovered.class
    })
final class SnapshotCommands {
  private static final View VIEW = new SnapshotView();

  private SnapshotCommands() {}

  /** All of them, or those of one volume. */
  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "Lists snapshots, the oldest first.")
  static final class Listing extends Verb {
    @Option(names = "--volume", description = "Only snapshots of this volume.", defaultValue = "")
    private String volume;

    @Override
    void run(Api api) throws Failure, InterruptedException {
      print(api.all("/snapshots?volume=" + Api.part(volume), "created"), VIEW);
    }
  }

  /** One of them. */
  @Command(name = "get", mixinStandardHelpOptions = true, description = "Shows one snapshot.")
  static final class Get extends Verb {
    @Parameters(paramLabel = "SNAPSHOT", description = "Its name or id.")
    private String snapshot;

    @Override
    void run(Api api) throws Failure, InterruptedException {
      print(api.get("/snapshots/" + Api.part(snapshot)), VIEW);
    }
  }

  /** Takes one. */
  @Command(
      name = "create",
      mixinStandardHelpOptions = true,
      description = {
        "Takes a snapshot of a volume, attached or not.",
        "With several volumes, the snapshots are mutually consistent.",
        "Example: ashlar snapshot create before-upgrade --volume data --volume logs"
      })
  static final class Create extends Verb {
    @Parameters(paramLabel = "NAME", description = "A unique name for the snapshot.")
    private String name;

    @Option(
        names = "--volume",
        required = true,
        description = "A volume's name or id; may be repeated.")
    private List<String> volumes = new ArrayList<>();

    @Mixin private RepeatGuard repeat;

    @Override
    void run(Api api) throws Failure, InterruptedException {
      SortedSet<String> ids = new TreeSet<>();
      for (String volume : volumes) {
        ids.add(api.get(VolumeCommands.path(volume)).path("id").asText());
      }
      repeat.run("snapshot " + name + ids, existing(api, ids.first()), notes(), () -> take(api));
    }

    /** The list has only snapshots that are complete. */
    private Optional<String> existing(Api api, String volumeId)
        throws Failure, InterruptedException {
      String wanted = volumes.size() == 1 ? name : name + "@" + volumeId;
      return api.all("/snapshots?volume=" + Api.part(volumeId), "id")
          .path("items")
          .valueStream()
          .filter(it -> JobVerb.is(it, "name", wanted))
          .findFirst()
          .map(
              it ->
                  "snapshot '%s' already exists: it was taken at %s"
                      .formatted(name, it.path("created").asText()));
    }

    private void take(Api api) throws Failure, InterruptedException {
      ObjectNode body = object().put("name", name);
      if (volumes.size() == 1) {
        print(api.ask("POST", "/snapshots", body.put("volume", volumes.getFirst())), VIEW);
      } else {
        volumes.forEach(body.putArray("volumes")::add);
        print(api.ask("POST", "/group-snapshots", body), VIEW);
      }
    }
  }
}
