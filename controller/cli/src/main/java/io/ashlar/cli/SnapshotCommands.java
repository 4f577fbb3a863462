package io.ashlar.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.Failures.Failure;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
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
      SnapshotDelete.class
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
        "With several volumes, the snapshots are mutually consistent. Repeating the command returns"
            + " the existing snapshot.",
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

    @Override
    void run(Api api) throws Failure, InterruptedException {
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
