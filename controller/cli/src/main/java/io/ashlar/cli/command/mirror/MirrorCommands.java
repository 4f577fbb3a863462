package io.ashlar.cli.command.mirror;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.binding.Call;
import io.ashlar.cli.client.binding.ItemList;
import io.ashlar.cli.client.generated.Mirror;
import io.ashlar.cli.client.generated.MirrorDemotion;
import io.ashlar.cli.client.generated.MirrorPromotion;
import io.ashlar.cli.client.generated.MirrorSpec;
import io.ashlar.cli.client.generated.MirrorState;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.command.Confirmation;
import io.ashlar.cli.command.JobVerb;
import io.ashlar.cli.command.ListVerb;
import io.ashlar.cli.command.NamedResource;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.MirrorView;
import io.ashlar.cli.view.ProgressLine;
import io.ashlar.cli.view.Terminal;
import io.ashlar.cli.view.View;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ashlar mirror}. */
@Command(
    name = "mirror",
    mixinStandardHelpOptions = true,
    description = "Mirrors an application from another cluster, and fails it over.",
    subcommands = {
      MirrorCommands.Listing.class,
      NamedResource.Get.class,
      MirrorCommands.Put.class,
      MirrorCommands.Promote.class,
      MirrorCommands.Demote.class,
      MirrorCommands.Delete.class
    })
public final class MirrorCommands extends NamedResource<Mirror> {
  private static final View<Mirror> VIEW = new MirrorView();

  MirrorCommands() {
    super("mirror", VIEW);
  }

  @Override
  protected Call<Mirror> get(String name) {
    return Operations.getMirror(name);
  }

  @Override
  protected Call<?> delete(String name) {
    return Operations.deleteMirror(name);
  }

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "Lists mirrors, with their lag.")
  static final class Listing extends ListVerb<Mirror> {
    Listing() {
      super(VIEW, Mirror::name);
    }

    @Override
    protected ItemList<Mirror> fetch(Api api) throws Failure, InterruptedException {
      return api.call(Operations.listMirrors());
    }
  }

  @Command(
      name = "delete",
      mixinStandardHelpOptions = true,
      description = "Deletes a mirror. Its volumes and standbys stay.")
  static final class Delete extends Removal {}

  @Command(
      name = "set",
      mixinStandardHelpOptions = true,
      description = {
        "Creates a mirror, or changes the given fields of one. It never changes the role.",
        "To clear a field, give ''.",
        "Example: ashlar mirror set shop --namespace shop --target offsite"
      })
  static final class Put extends ObjectVerb {
    @Mixin private MirrorOptions options;

    @Option(
        names = "--primary",
        description = "For a new mirror: the application runs in this cluster.")
    private boolean primary;

    @Override
    protected void run(Api api) throws Failure, InterruptedException {
      print(api.call(Operations.putMirror(name, options.applyTo(present(api)))), VIEW);
    }

    private MirrorSpec.Builder present(Api api) throws Failure, InterruptedException {
      try {
        MirrorSpec spec = existing(api, Operations.getMirror(name), "--target").spec();
        require(
            !primary || spec.role().filter("primary"::equals).isPresent(),
            "mirror %s is a standby: 'ashlar mirror promote' changes its role",
            name);
        return spec.toBuilder();
      } catch (Failure failed) {
        if (failed.exitCode() != ExitCodes.NOT_FOUND || !options.haveTarget()) {
          throw failed;
        }
        return MirrorSpec.builder().role(primary ? "primary" : "standby");
      }
    }
  }

  /** Sets the role, and waits until the mirror has it or is stuck. */
  abstract static class RoleChange extends ObjectVerb {
    /**
     * @param opposite the verb that withdraws the request
     */
    final void await(Api api, Mirror requested, Predicate<Mirror> done, String opposite)
        throws Failure, InterruptedException {
      Mirror mirror = requested;
      try (ProgressLine line = new ProgressLine(notes())) {
        while (!done.test(mirror)) {
          String message = Terminal.printable(mirror.message());
          if (!mirror.spec().role().equals(requested.spec().role())) {
            throw new Failure(
                ExitCodes.FAILED,
                "the role of mirror %s was changed back".formatted(name),
                "If a deployment tool manages the mirror, change the role in its manifest.");
          }
          if (mirror.stuck()) {
            throw new Failure(
                ExitCodes.FAILED,
                "mirror %s waits: %s".formatted(name, message),
                "It continues by itself once this is resolved. To withdraw the request, run 'ashlar mirror %s %s'."
                    .formatted(opposite, name));
          }
          String progress = message.isEmpty() ? mirror.state().toString() : message;
          line.show(progress);
          api.awaitNextPoll("mirror %s is still changing its role: %s".formatted(name, progress));
          mirror = JobVerb.poll(api, Operations.getMirror(name));
        }
      }
      print(mirror, VIEW);
    }
  }

  @Command(
      name = "promote",
      mixinStandardHelpOptions = true,
      description = {
        "Fails over: applies the newest backups that the claims have in common, promotes all"
            + " standbys at that instant, and creates the claims.",
        "On a demoted mirror, it cancels the demotion, except with --switchover."
      })
  static final class Promote extends RoleChange {
    @Option(
        names = "--switchover",
        description = "Only once the source is demoted, so that no write is lost.")
    private boolean switchover;

    @Option(
        names = "--now",
        description = "Do not contact the target: use the instant that the standbys hold.")
    private boolean now;

    @Option(
        names = "--partial",
        description = "Also if that instant lacks one of the mirror's claims.")
    private boolean partial;

    @Override
    protected void run(Api api) throws Failure, InterruptedException {
      MirrorPromotion request =
          MirrorPromotion.builder().now(now).switchover(switchover).partial(partial).build();
      await(
          api,
          api.call(Operations.promoteMirror(name, request)),
          it -> it.state().is(MirrorState.PRIMARY),
          "demote");
    }
  }

  @Command(
      name = "demote",
      mixinStandardHelpOptions = true,
      description = {
        "Makes the final backups of the detached volumes, which then follow the cluster that takes"
            + " over.",
        "Then, in the other cluster: ashlar mirror promote NAME --switchover"
      })
  static final class Demote extends RoleChange {
    @Option(
        names = "--resync",
        description =
            "If both clusters have taken writes: follow the other, and leave the writes that it"
                + " lacks in the final backups.")
    private boolean resync;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    @Override
    protected void run(Api api) throws Failure, InterruptedException {
      if (resync && !yes) {
        Confirmation.ask(
            "Replace the data of mirror %s with the other cluster's?"
                .formatted(Terminal.printable(name)),
            "the mirror was not demoted");
      }
      await(
          api,
          api.call(Operations.demoteMirror(name, MirrorDemotion.builder().resync(resync).build())),
          it ->
              it.state().is(MirrorState.STANDBY, MirrorState.SYNCING)
                  || (it.state().is(MirrorState.DEMOTED) && !it.stuck()),
          "promote");
    }
  }
}
