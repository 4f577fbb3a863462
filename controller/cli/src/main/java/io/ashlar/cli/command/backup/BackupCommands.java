package io.ashlar.cli.command.backup;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.binding.ItemList;
import io.ashlar.cli.client.generated.Backup;
import io.ashlar.cli.client.generated.BackupState;
import io.ashlar.cli.client.generated.BackupVerification;
import io.ashlar.cli.client.generated.Drill;
import io.ashlar.cli.client.generated.NewBackup;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.command.ClaimFilter;
import io.ashlar.cli.command.ClaimSelection;
import io.ashlar.cli.command.Confirmation;
import io.ashlar.cli.command.JobVerb;
import io.ashlar.cli.command.ListVerb;
import io.ashlar.cli.command.Points;
import io.ashlar.cli.command.RepeatGuard;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.BackupView;
import io.ashlar.cli.view.DrillView;
import io.ashlar.cli.view.GroupView;
import io.ashlar.cli.view.JobProgress;
import io.ashlar.cli.view.Terminal;
import io.ashlar.cli.view.View;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar backup}. */
@Command(
    name = "backup",
    mixinStandardHelpOptions = true,
    description = {
      "Backs volumes up to S3, Azure Blob or a directory, and restores them.",
      "'list' shows the backups, and 'ls' the files inside one."
    },
    subcommands = {
      TargetCommands.class,
      BackupCommands.Listing.class,
      BackupCommands.Get.class,
      BackupCommands.Create.class,
      BackupCommands.Verify.class,
      BackupCommands.Delete.class,
      RestoreCommands.Create.class,
      RestoreNamespace.class,
      RestoreCommands.Listing.class,
      RestoreCommands.Promote.class,
      RestoreCommands.Demote.class,
      BackupCommands.Drills.class,
      BackupExport.class,
      BackupMount.class,
      FileCommands.Ls.class,
      FileCommands.Cp.class
    })
public final class BackupCommands {
  private static final View<Backup> VIEW = new BackupView();

  private BackupCommands() {}

  /** A command whose result is one backup or a group. */
  abstract static class GroupVerb extends JobVerb {
    final void show(Api api, List<Backup> members) {
      if (members.size() == 1) {
        print(members.getFirst(), VIEW);
      } else if (isCompact(api)) {
        out().print(GroupView.ofBackups().tableOf(members));
      } else {
        printList(members, VIEW);
      }
    }
  }

  private static boolean isDamaged(Backup backup) {
    return backup.verification().is(BackupVerification.DAMAGED);
  }

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description =
          "Lists the backups in all targets, oldest first. -o wide lists the members of groups.")
  static final class Listing extends ListVerb<Backup> {
    @Option(
        names = "--volume",
        paramLabel = "VOLUME",
        description = "Only those of this name, id or NAMESPACE/CLAIM.")
    private String volume = "";

    @Option(names = "--target", paramLabel = "NAME", description = "Only those in this target.")
    private String target = "";

    @Mixin private ClaimFilter claims;

    private final GroupView<Backup> groups = GroupView.ofBackups();

    Listing() {
      super(VIEW, Backup::id);
    }

    @Override
    protected ItemList<Backup> fetch(Api api) throws Failure, InterruptedException {
      ItemList<Backup> all =
          ItemList.of(
                  api.all(
                      Operations.listBackups().volume(volume).target(target), Backup::createdAt))
              .filter(
                  claims.byClaim(
                      api, it -> Optional.of(ClaimFilter.claim(it.namespace(), it.claim()))));
      return isCompact(api) ? groups.collapse(all) : all;
    }

    @Override
    protected View<Backup> view(Api api) {
      return isCompact(api) ? groups : VIEW;
    }
  }

  @Command(
      name = "get",
      mixinStandardHelpOptions = true,
      description = "Shows one backup, or lists several.")
  static final class Get extends Verb {
    @Parameters(
        index = "0..*",
        arity = "1..*",
        paramLabel = "BACKUP",
        description = "Its name or id.")
    private List<String> backups;

    @Override
    protected void run(Api api) throws Failure, InterruptedException {
      printGroups(backups, name -> Points.backups(api, name), VIEW);
    }
  }

  @Command(
      name = "create",
      mixinStandardHelpOptions = true,
      description = {
        "Backs up the claims of a namespace, or the given volumes, at one instant.",
        "Example: ashlar backup create -n shop",
        "Example: ashlar backup create monday --volume shop/data --target offsite"
      })
  static final class Create extends GroupVerb implements ClaimSelection.User {
    @Parameters(
        index = "0",
        arity = "0..1",
        paramLabel = "NAME",
        description = "A unique name. Default: one with the time.")
    private String name;

    @Mixin private ClaimSelection selection;

    @Option(names = "--target", paramLabel = "NAME", description = "Default: the only target.")
    private String target;

    @Option(
        names = "--full",
        description = "Upload everything, sharing nothing with earlier backups.")
    private boolean full;

    @Mixin private RepeatGuard repeat;

    @Override
    protected void run(Api api) throws Failure, InterruptedException {
      name = Objects.requireNonNullElseGet(name, ClaimSelection::newName);
      NewBackup request =
          NewBackup.builder()
              .name(name)
              .target(target)
              .full(full)
              .volumes(selection.volumes(api, this))
              .build();
      List<Backup> backups = api.call(Operations.createBackups(request)).items();
      repeat.run(
          "backup " + backups.stream().map(Backup::id).toList(),
          Optional.of(backups)
              .filter(all -> all.stream().allMatch(it -> it.state().is(BackupState.READY)))
              .map(all ->
                  "backup '%s' already exists: it was made at %s"
                      .formatted(name, all.getFirst().createdAt())),
          notes(),
          () -> await(api, backups));
    }

    private void await(Api api, List<Backup> backups) throws Failure, InterruptedException {
      List<Backup> results = new ArrayList<>();
      for (Backup started : backups) {
        Backup backup =
            follow(
                api,
                Operations.getBackup(started.id()),
                JobProgress::of,
                "backing up",
                it -> it.state().is(BackupState.PENDING, BackupState.RUNNING));
        if (backup.state().is(BackupState.FAILED, BackupState.DELETING)) {
          throw failure(
              "the backup failed or was deleted",
              backup.message(),
              "To use its name again, run 'ashlar backup delete %s' first.".formatted(backup.id()));
        }
        if (isDamaged(backup)) {
          throw failure(
              "the backup is damaged", backup.message(), "Create a backup with another name.");
        }
        warnOfDamage(api, backup);
        results.add(backup);
      }
      show(api, results);
    }

    private void warnOfDamage(Api api, Backup backup) throws Failure, InterruptedException {
      long damaged =
          api
              .all(
                  Operations.listBackups().volume(backup.volumeId()).target(backup.target()),
                  Backup::id)
              .stream()
              .filter(BackupCommands::isDamaged)
              .count();
      if (damaged > 0) {
        notes()
            .printf(
                "warning: earlier backups of %s that are damaged and cannot be restored: %d. See"
                    + " 'ashlar backup list'.%n",
                Terminal.printable(backup.volumeName()), damaged);
      }
    }
  }

  @Command(
      name = "verify",
      mixinStandardHelpOptions = true,
      description = "Downloads a backup on a node and checks every object.")
  static final class Verify extends GroupVerb {
    @Parameters(index = "0", paramLabel = "BACKUP", description = "Its name or id.")
    private String backup;

    @Override
    protected void run(Api api) throws Failure, InterruptedException {
      List<Backup> results = new ArrayList<>();
      List<Backup> members = Points.backups(api, backup);
      for (Backup member : members) {
        api.send(Operations.verifyBackup(member.id()));
      }
      for (Backup member : members) {
        results.add(await(api, member.id()));
      }
      show(api, results);
    }

    private Backup await(Api api, String id) throws Failure, InterruptedException {
      Backup result =
          follow(
              api,
              Operations.getBackup(id),
              JobProgress::of,
              "verifying",
              it -> it.verification().is(BackupVerification.RUNNING));
      if (isDamaged(result)) {
        throw failure(
            "the backup is damaged",
            result.message(),
            "Create a new backup, which will be full. 'ashlar backup list' shows which others share"
                + " the damage.");
      }
      if (result.verification().is(BackupVerification.FAILED, BackupVerification.NONE)) {
        throw failure(
            "the backup could not be verified",
            result.message(),
            "This does not show that it is damaged. 'ashlar backup target list' shows whether its"
                + " target is available.");
      }
      return result;
    }
  }

  @Command(
      name = "delete",
      mixinStandardHelpOptions = true,
      description = "Deletes or cancels a backup. All others stay restorable.")
  static final class Delete extends JobVerb {
    @Parameters(
        index = "0..*",
        arity = "1..*",
        paramLabel = "BACKUP",
        description = "Its name or id.")
    private List<String> backups;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    @Override
    protected void run(Api api) throws Failure, InterruptedException {
      Map<String, Backup> byId = new LinkedHashMap<>();
      for (String backup : backups) {
        Points.oneGroup(Points.backups(api, backup), Backup::group, backup)
            .forEach(it -> byId.put(it.id(), it));
      }
      if (!yes) {
        Confirmation.askToDelete(byId.values().stream().map(Delete::describe).toList());
      }
      for (Backup found : byId.values()) {
        delete(api, found);
      }
    }

    private static String describe(Backup backup) {
      return Terminal.printable(
          "backup %s of %s"
              .formatted(
                  backup.name(),
                  backup.claim().isEmpty()
                      ? "volume " + backup.volumeName()
                      : "claim " + backup.namespace() + "/" + backup.claim()));
    }

    private void delete(Api api, Backup found) throws Failure, InterruptedException {
      String what = describe(found);
      api.send(Operations.deleteBackup(found.id()));
      try {
        Backup left =
            follow(
                api,
                Operations.getBackup(found.id()),
                JobProgress::of,
                "deleting",
                it -> !it.stalled());
        if (left.stalled()) {
          throw failure(what + " is not completely deleted", left.message());
        }
        out().println(what + " is being deleted");
      } catch (Failure failed) {
        if (failed.exitCode() != ExitCodes.NOT_FOUND) {
          throw failed;
        }
        out().println(what + " is deleted");
      }
    }
  }

  @Command(
      name = "drills",
      mixinStandardHelpOptions = true,
      description = "Shows when each volume's backups last passed a restore drill.")
  static final class Drills extends ListVerb<Drill> {
    @Mixin private ClaimFilter claims;

    Drills() {
      super(new DrillView(), Drill::volumeName);
    }

    @Override
    protected ItemList<Drill> fetch(Api api) throws Failure, InterruptedException {
      return api.call(Operations.listDrills())
          .filter(claims.byVolume(api, it -> Stream.of(it.volumeId())));
    }
  }
}
