package io.ashlar.cli.command.snapshot;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.binding.ItemList;
import io.ashlar.cli.client.generated.NewGroupSnapshot;
import io.ashlar.cli.client.generated.NewSnapshot;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Snapshot;
import io.ashlar.cli.command.ClaimFilter;
import io.ashlar.cli.command.ClaimSelection;
import io.ashlar.cli.command.ListVerb;
import io.ashlar.cli.command.Points;
import io.ashlar.cli.command.RepeatGuard;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.GroupView;
import io.ashlar.cli.view.SnapshotView;
import io.ashlar.cli.view.View;
import java.util.List;
import java.util.Objects;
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
public final class SnapshotCommands {
  private static final View<Snapshot> VIEW = new SnapshotView();

  private SnapshotCommands() {}

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "Lists snapshots, the oldest first. -o wide lists the members of groups.")
  static final class Listing extends ListVerb<Snapshot> {
    @Option(
        names = "--volume",
        paramLabel = "VOLUME",
        description = "Only snapshots of this volume.",
        defaultValue = "")
    private String volume;

    @Mixin private ClaimFilter claims;

    private final GroupView<Snapshot> groups = GroupView.ofSnapshots();

    Listing() {
      super(VIEW, Snapshot::id);
    }

    @Override
    protected ItemList<Snapshot> fetch(Api api) throws Failure, InterruptedException {
      ItemList<Snapshot> all =
          ItemList.of(api.all(Operations.listSnapshots().volume(volume), Snapshot::created))
              .filter(claims.byClaim(api, Snapshot::claim));
      return isCompact(api) ? groups.collapse(all) : all;
    }

    @Override
    protected View<Snapshot> view(Api api) {
      return isCompact(api) ? groups : VIEW;
    }
  }

  @Command(
      name = "get",
      mixinStandardHelpOptions = true,
      description = "Shows one snapshot, or lists several.")
  static final class Get extends Verb {
    @Parameters(
        index = "0..*",
        arity = "1..*",
        paramLabel = "SNAPSHOT",
        description = "Its name or id.")
    private List<String> snapshots;

    @Override
    protected void run(Api api) throws Failure, InterruptedException {
      printGroups(snapshots, name -> Points.snapshots(api, name), VIEW);
    }
  }

  @Command(
      name = "create",
      mixinStandardHelpOptions = true,
      description = {
        "Takes snapshots of the claims of a namespace, or of the given volumes, at one instant.",
        "Example: ashlar snapshot create -n shop -l app=db",
        "Example: ashlar snapshot create before-upgrade --volume data --volume logs"
      })
  static final class Create extends Verb implements ClaimSelection.User {
    @Parameters(
        arity = "0..1",
        paramLabel = "NAME",
        description = "A unique name. Default: one with the time.")
    private String name;

    @Mixin private ClaimSelection selection;

    private List<String> volumes;

    @Mixin private RepeatGuard repeat;

    @Override
    protected void run(Api api) throws Failure, InterruptedException {
      name = Objects.requireNonNullElseGet(name, ClaimSelection::newName);
      volumes = selection.volumes(api, this);
      SortedSet<String> ids = new TreeSet<>();
      for (String volume : volumes) {
        ids.add(api.call(Operations.getVolume(volume)).id());
      }
      repeat.run("snapshot " + name + ids, existing(api, ids.first()), notes(), () -> take(api));
    }

    /** Only complete snapshots are listed. */
    private Optional<String> existing(Api api, String volumeId)
        throws Failure, InterruptedException {
      String wanted = volumes.size() == 1 ? name : name + "@" + volumeId;
      return api.all(Operations.listSnapshots().volume(volumeId), Snapshot::id).stream()
          .filter(it -> it.name().equals(wanted))
          .findFirst()
          .map(it ->
              "snapshot '%s' already exists: it was taken at %s".formatted(name, it.created()));
    }

    private void take(Api api) throws Failure, InterruptedException {
      if (volumes.size() == 1) {
        NewSnapshot request = NewSnapshot.builder().name(name).volume(volumes.getFirst()).build();
        print(api.call(Operations.createSnapshot(request)), VIEW);
      } else {
        NewGroupSnapshot request = NewGroupSnapshot.builder().name(name).volumes(volumes).build();
        ItemList<Snapshot> members = api.call(Operations.createGroupSnapshot(request));
        if (isCompact(api)) {
          out().print(GroupView.ofSnapshots().tableOf(members.items()));
        } else {
          printList(members, VIEW);
        }
      }
    }
  }
}
