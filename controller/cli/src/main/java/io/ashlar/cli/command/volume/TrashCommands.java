package io.ashlar.cli.command.volume;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.binding.ItemList;
import io.ashlar.cli.client.generated.BoundVolume;
import io.ashlar.cli.client.generated.NewReplacement;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.TrashRestore;
import io.ashlar.cli.client.generated.TrashedVolume;
import io.ashlar.cli.command.Confirmation;
import io.ashlar.cli.command.JobVerb;
import io.ashlar.cli.command.ListVerb;
import io.ashlar.cli.command.NamespaceFilter;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.Terminal;
import io.ashlar.cli.view.TrashView;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar trash}. */
@Command(
    name = "trash",
    mixinStandardHelpOptions = true,
    description = {
      "Lists, restores and purges deleted volumes.",
      "A volume goes to the trash if its parameter keep-deleted or the cluster's setting says so."
    },
    subcommands = {
      TrashCommands.Listing.class,
      TrashCommands.Restore.class,
      TrashCommands.Purge.class
    })
public final class TrashCommands {
  private static final String VOLUME = "Its former NAMESPACE/CLAIM, its name or its id.";

  private TrashCommands() {}

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "Lists the trash, the oldest first.")
  static final class Listing extends ListVerb<TrashedVolume> {
    @Mixin private NamespaceFilter claims;

    Listing() {
      super(new TrashView(), TrashedVolume::id);
    }

    @Override
    protected ItemList<TrashedVolume> fetch(Api api) throws Failure, InterruptedException {
      return api.call(Operations.listTrash()).filter(it -> claims.inNamespace(it.claim()));
    }
  }

  @Command(
      name = "restore",
      mixinStandardHelpOptions = true,
      description = {
        "Takes a volume out of the trash, and creates its claim again.",
        "The namespace must exist.",
        "Example: ashlar trash restore shop/data"
      })
  static final class Restore extends JobVerb {
    @Parameters(paramLabel = "VOLUME", description = VOLUME)
    private String volume;

    @Option(
        names = "--claim",
        paramLabel = "[NAMESPACE/]NAME",
        description = "Create this claim instead of the former one.")
    private String claim;

    @Option(
        names = "--replace",
        description =
            "If the claim exists, put the data under it. Its pods are restarted, and its volume"
                + " goes to the trash.")
    private boolean replace;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    @Override
    protected void run(Api api) throws Failure, InterruptedException {
      TrashedVolume found = api.call(Operations.getTrashed(volume));
      String id = found.id();
      if (replace && found.claim().isPresent()) {
        String name =
            claim == null
                ? TrashView.displayName(found)
                : claim.matches(".*[/:].*") ? claim : found.claim().get().namespace() + "/" + claim;
        if (replace(
            api,
            name,
            "the volume deleted at " + found.deleted(),
            NewReplacement.builder().trashed(id).claim(name).build(),
            yes)) {
          return;
        }
      }
      TrashRestore request =
          claim == null
              ? TrashRestore.builder().build()
              : TrashRestore.builder().claim(claim).build();
      BoundVolume restored = api.call(Operations.restoreTrashed(id, request));
      print(restored, TrashView.text(restored, "is restored"));
    }
  }

  @Command(
      name = "purge",
      mixinStandardHelpOptions = true,
      description = "Deletes volumes in the trash for good.")
  static final class Purge extends Verb {
    @Parameters(paramLabel = "VOLUME", arity = "0..*", description = VOLUME)
    private List<String> volumes = new ArrayList<>();

    @Option(names = "--all", description = "Empty the trash.")
    private boolean all;

    @Option(
        names = "--snapshots",
        description = "Also delete their snapshots, which otherwise keep the space in use.")
    private boolean snapshots;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    @Override
    protected void run(Api api) throws Failure, InterruptedException {
      require(all == volumes.isEmpty(), "name the volumes to purge, or use --all");
      List<TrashedVolume> found =
          new ArrayList<>(all ? api.call(Operations.listTrash()).items() : List.of());
      for (String volume : new LinkedHashSet<>(volumes)) {
        found.add(api.call(Operations.getTrashed(volume)));
      }
      if (found.isEmpty()) {
        out().println("The trash is empty.");
      } else if (!yes) {
        Confirmation.ask(
            "Delete %s%s for good?"
                .formatted(
                    found.stream().map(Purge::name).collect(Collectors.joining(", ")),
                    snapshots ? ", with all snapshots," : ""),
            "nothing was purged");
      }
      for (TrashedVolume volume : found) {
        api.send(Operations.purgeTrashed(volume.id()).snapshots(snapshots));
        out()
            .println(
                "Volume "
                    + name(volume)
                    + " is purged."
                    + (volume.snapshots() > 0 && !snapshots
                        ? " Its snapshots remain, and keep its space in use."
                        : ""));
      }
    }

    private static String name(TrashedVolume volume) {
      return Terminal.printable(TrashView.displayName(volume));
    }
  }
}
