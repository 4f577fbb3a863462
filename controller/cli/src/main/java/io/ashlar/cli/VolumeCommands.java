package io.ashlar.cli;

import io.ashlar.cli.Failures.Failure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar volume}. */
@Command(
    name = "volume",
    mixinStandardHelpOptions = true,
    description = "The volumes of the cluster. A volume is named by its name or its id.",
    subcommands = {
      VolumeCommands.Listing.class,
      VolumeGet.class,
      VolumeCreate.class,
      VolumeResize.class,
      VolumeSet.class,
      VolumeRollback.class,
      VolumePromote.class,
      VolumeDelete.class
    })
final class VolumeCommands {
  static final View VIEW = new VolumeView();

  private VolumeCommands() {}

  static String path(String volume) {
    return "/volumes/" + Api.part(volume);
  }

  /** All of them, page by page. */
  @Command(name = "list", mixinStandardHelpOptions = true, description = "Lists volumes by name.")
  static final class Listing extends Verb {
    @Option(
        names = "--state",
        description = "Only those in this state, such as Degraded.",
        defaultValue = "")
    private String state;

    @Option(
        names = "--node",
        description = "Only those with a copy on this node, or attached there.",
        defaultValue = "")
    private String node;

    @Override
    void run(Api api) throws Failure, InterruptedException {
      String path = "/volumes?state=%s&node=%s".formatted(Api.part(state), Api.part(node));
      print(api.all(path, "name"), VIEW);
    }
  }
}
