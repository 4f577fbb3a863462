package io.ashlar.cli.command.backup;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.binding.ItemList;
import io.ashlar.cli.client.generated.Demotion;
import io.ashlar.cli.client.generated.NewReplacement;
import io.ashlar.cli.client.generated.NewRestore;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Restore;
import io.ashlar.cli.client.generated.RestoreState;
import io.ashlar.cli.client.generated.StandbyPromotion;
import io.ashlar.cli.command.ClaimFilter;
import io.ashlar.cli.command.JobVerb;
import io.ashlar.cli.command.ListVerb;
import io.ashlar.cli.command.NamespaceScope;
import io.ashlar.cli.command.RepeatGuard;
import io.ashlar.cli.command.VolumeParameters;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.JobProgress;
import io.ashlar.cli.view.RestoreView;
import io.ashlar.cli.view.View;
import io.ashlar.model.ByteSizes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands of {@code ashlar backup} for restores and standby volumes. */
final class RestoreCommands {
  private static final View<Restore> VIEW = new RestoreView(/* namesClaims= */ false);

  private RestoreCommands() {}

  /** Proxies decode the slash of NAMESPACE/CLAIM. */
  private static String inPath(String volume) {
    return volume.replace('/', ':');
  }

  abstract static class RestoreVerb extends JobVerb {
    final void report(List<Restore> restores) {
      if (restores.size() == 1) {
        print(restores.getFirst(), VIEW);
      } else {
        printList(restores, VIEW);
      }
    }

    final Restore await(Api api, Restore started) throws Failure, InterruptedException {
      Restore restore =
          follow(
              api,
              Operations.getRestore(started.volumeId()),
              JobProgress::of,
              "restoring",
              it ->
                  it.state().is(RestoreState.RESTORING, RestoreState.PROMOTING)
                      || (it.state().is(RestoreState.STANDBY) && it.applied().isEmpty()));
      if (restore.state().is(RestoreState.FAILED)) {
        throw failure(
            "the restore failed",
            restore.message(),
            restore.applied().isEmpty()
                ? "The same command resumes it. To give it up, delete the volume."
                : "The same command resumes it. To use the last applied backup instead, run"
                    + " 'backup promote --now'.");
      }
      return restore;
    }
  }

  @Command(
      name = "restore",
      mixinStandardHelpOptions = true,
      description = {
        "Creates a volume, or a claim, from a backup. It cannot be attached until it is complete.",
        "Example: ashlar backup restore monday --claim shop/data",
        "Example: ashlar backup restore monday data-restored replicas=1"
      })
  static final class Create extends RestoreVerb implements NamespaceScope.CreatesVolume {
    @Parameters(index = "0", paramLabel = "BACKUP", description = "Its name or id.")
    private String backup;

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "VOLUME",
        description = "Name of the new volume. Optional with --claim.")
    private String name;

    @Option(
        names = "--claim",
        paramLabel = "NAMESPACE/NAME",
        description = "Also create this claim and its PersistentVolume.")
    private String claim;

    @Option(
        names = "--storage-class",
        paramLabel = "NAME",
        description =
            "Of the claim. Default: the class that it had, the default class, the only one, or"
                + " ashlar.")
    private String storageClass;

    @Option(names = "--shared", description = "Several nodes can mount it: ReadWriteMany.")
    private Boolean shared;

    @Parameters(
        index = "2..*",
        paramLabel = "KEY=VALUE",
        description =
            "Volume parameters. Default: those of the source, without placement and I/O limits.")
    private Map<String, String> parameters = new TreeMap<>();

    @Option(names = "--size", paramLabel = "SIZE", description = "Default: the source's size.")
    private String size;

    @Option(
        names = "--standby",
        description = "Keep applying newer backups of the same volume until promoted.")
    private boolean standby;

    @Option(
        names = "--key-secret",
        paramLabel = "NAME",
        description =
            "Secret in Ashlar's namespace with the wrapping key. Default: the cluster key or key"
                + " file.")
    private String keySecret;

    @Option(
        names = "--replace",
        description =
            "If the claim exists, put the data under it. Its pods are restarted, and its volume"
                + " goes to the trash.")
    private boolean replace;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    @Mixin private RepeatGuard repeat;

    @Override
    protected void run(Api api) throws Failure, InterruptedException {
      if (name != null && name.contains("=")) {
        String[] parameter = name.split("=", 2);
        parameters.putIfAbsent(parameter[0], parameter[1]);
        name = null;
      }
      if (replace) {
        require(claim != null, "--replace needs --claim NAMESPACE/NAME");
        require(
            name == null
                && !standby
                && size == null
                && shared == null
                && storageClass == null
                && parameters.isEmpty(),
            "--replace takes the size, class and parameters from the claim: leave them out, and the"
                + " volume's name and --standby");
        if (replace(
            api,
            claim,
            "backup " + backup,
            NewReplacement.builder().backup(backup).claim(claim).keySecret(keySecret).build(),
            yes)) {
          return;
        }
      }
      require(name != null || claim != null, "name the new volume, or give --claim NAMESPACE/NAME");
      String destination = name == null ? claim : name;
      NewRestore request =
          NewRestore.builder()
              .name(name)
              .claim(claim)
              .storageClass(storageClass)
              .shared(shared)
              .backup(backup)
              .standby(standby)
              .keySecret(keySecret)
              .parameters(VolumeParameters.qualified(parameters))
              .sizeBytes(size == null ? null : ByteSizes.parse(size))
              .build();
      String backupId = api.call(Operations.getBackup(backup)).id();
      repeat.run(
          "restore " + backupId + " " + destination,
          finished(api, destination),
          notes(),
          () -> print(await(api, api.call(Operations.createRestore(request))), VIEW));
    }

    /** A standby is unfinished until it is promoted. */
    private Optional<String> finished(Api api, String destination)
        throws Failure, InterruptedException {
      try {
        return Optional.of(api.call(Operations.getRestore(inPath(destination))))
            .filter(it -> it.state().is(RestoreState.DONE) && !it.applied().isEmpty())
            .map(it ->
                ("volume '%s' already exists: it was restored from a backup made at %s, and may"
                        + " have been written to since")
                    .formatted(destination, it.appliedAt().orElse("an unknown time")));
      } catch (Failure failed) {
        if (failed.exitCode() != ExitCodes.NOT_FOUND) {
          throw failed;
        }
        return Optional.empty();
      }
    }
  }

  @Command(
      name = "list-restores",
      aliases = "restores",
      mixinStandardHelpOptions = true,
      description = "Lists restores, standby volumes and imports.")
  static final class Listing extends ListVerb<Restore> {
    @Mixin private ClaimFilter claims;

    Listing() {
      super(VIEW, Restore::volumeName);
    }

    @Override
    protected ItemList<Restore> fetch(Api api) throws Failure, InterruptedException {
      return api.call(Operations.listRestores())
          .filter(claims.byVolume(api, it -> Stream.of(it.volumeId())));
    }

    @Override
    protected View<Restore> view(Api api) {
      return new RestoreView(isCompact(api));
    }
  }

  @Command(
      name = "promote",
      mixinStandardHelpOptions = true,
      description = "Applies the newest backup to a standby, and makes it an ordinary volume.")
  static final class Promote extends RestoreVerb {
    @Parameters(arity = "1..*", paramLabel = "VOLUME", description = "The standbys.")
    private List<String> volumes;

    @Option(
        names = "--switchover",
        description =
            "Refuse unless the source is demoted, so that no write is lost. Also promotes the"
                + " standbys of the volumes that were demoted with it.")
    private boolean switchover;

    @Option(
        names = "--now",
        description = "Do not contact the target: use the last completely applied backup.")
    private boolean now;

    @Option(
        names = "--force",
        description = "After a metadata recovery: accept the volume as it is, even if incomplete.")
    private boolean force;

    @Override
    protected void run(Api api) throws Failure, InterruptedException {
      StandbyPromotion request =
          StandbyPromotion.builder().now(now).force(force).switchover(switchover).build();
      List<Restore> started = new ArrayList<>();
      for (String volume : volumes) {
        started.add(api.call(Operations.promoteStandby(inPath(volume), request)));
      }
      List<Restore> results = new ArrayList<>();
      for (Restore restore : started) {
        results.add(await(api, restore));
        if (results.getLast().state().is(RestoreState.STANDBY)) {
          throw failure(restore.volumeName() + " is still a standby", results.getLast().message());
        }
      }
      report(results);
    }
  }

  @Command(
      name = "demote",
      mixinStandardHelpOptions = true,
      description = {
        "Begins a planned switchover: stops all writes to detached volumes, and makes their final"
            + " backup at one instant. They become standbys of the volumes that take over.",
        "Then, in the other cluster: ashlar backup promote --switchover VOLUME..."
      })
  static final class Demote extends RestoreVerb {
    @Parameters(
        arity = "1..*",
        paramLabel = "VOLUME",
        description = "Names, ids or NAMESPACE/CLAIM.")
    private List<String> volumes;

    @Option(
        names = "--target",
        paramLabel = "NAME",
        description = "Default: the only target with backups of the volumes.")
    private String target;

    @Option(
        names = "--key-secret",
        paramLabel = "NAME",
        description =
            "Secret in Ashlar's namespace with the wrapping key. Default: the cluster key or key"
                + " file.")
    private String keySecret;

    @Option(
        names = "--cancel",
        description = "Make them usable again. Only if no standby was promoted.")
    private boolean cancel;

    @Override
    protected void run(Api api) throws Failure, InterruptedException {
      require(
          !cancel || (target == null && keySecret == null),
          "--cancel takes no --target or --key-secret");
      List<Restore> started = new ArrayList<>();
      if (cancel) {
        for (String volume : volumes) {
          started.add(api.call(Operations.cancelDemotion(inPath(volume))));
        }
      } else {
        started.addAll(
            api.call(
                    Operations.demoteVolumes(
                        Demotion.builder()
                            .volumes(volumes)
                            .target(target)
                            .keySecret(keySecret)
                            .build()))
                .items());
      }
      List<Restore> results = new ArrayList<>();
      for (Restore restore : started) {
        results.add(awaitBackup(api, restore));
      }
      report(results);
    }

    private Restore awaitBackup(Api api, Restore started) throws Failure, InterruptedException {
      Restore restore =
          follow(
              api,
              Operations.getRestore(started.volumeId()),
              JobProgress::of,
              "backing up",
              it -> it.state().is(RestoreState.DEMOTING, RestoreState.PROMOTING));
      if (restore.state().is(RestoreState.FAILED)
          || (cancel && restore.state().is(RestoreState.STANDBY))) {
        throw failure(
            "volume %s is not %s".formatted(restore.volumeName(), cancel ? "usable" : "demoted"),
            restore.state().is(RestoreState.FAILED)
                ? restore.message()
                : "another volume has taken over",
            restore.state().is(RestoreState.FAILED)
                ? "If no standby was promoted, 'backup promote --now' makes the volume usable"
                    + " without the target."
                : "This volume is now a standby of that one.");
      }
      return restore;
    }
  }
}
