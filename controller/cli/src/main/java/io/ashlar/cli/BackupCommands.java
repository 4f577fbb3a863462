package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.Failures.Failure;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar backup}. */
@Command(
    name = "backup",
    mixinStandardHelpOptions = true,
    description = "Backs volumes up to S3 or a directory, and restores them.",
    subcommands = {
      TargetCommands.class,
      BackupCommands.Listing.class,
      BackupCommands.Get.class,
      BackupCommands.Create.class,
      BackupCommands.Verify.class,
      BackupCommands.Delete.class,
      RestoreCommands.Create.class,
      RestoreCommands.Listing.class,
      RestoreCommands.Promote.class
    })
final class BackupCommands {
  private static final View VIEW =
      FieldsView.of(
          "NAME=/name",
          "VOLUME=/volumeName",
          "NAMESPACE=/namespace",
          "CLAIM=/claim",
          "TARGET=/target",
          "STATE=/state",
          "UPLOADED=/uploadedBytes",
          "CREATED=/createdAt",
          "VERIFIED=/verification");

  private BackupCommands() {}

  private static String path(String backup) {
    return "/backups/" + Api.part(backup);
  }

  private static String path(JsonNode backup) {
    return path(backup.path("id").asText());
  }

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "Lists the backups in all targets, oldest first.")
  static final class Listing extends Verb {
    @Option(
        names = "--volume",
        paramLabel = "VOLUME",
        description = "Only those of this name, id or NAMESPACE/CLAIM.")
    private String volume = "";

    @Option(names = "--target", paramLabel = "NAME", description = "Only those in this target.")
    private String target = "";

    @Override
    void run(Api api) throws Failure, InterruptedException {
      print(
          api.all(
              "/backups?volume=%s&target=%s".formatted(Api.part(volume), Api.part(target)),
              "createdAt"),
          VIEW);
    }
  }

  @Command(name = "get", mixinStandardHelpOptions = true, description = "Shows one backup.")
  static final class Get extends Verb {
    @Parameters(index = "0", paramLabel = "BACKUP", description = "Its name or id.")
    private String backup;

    @Override
    void run(Api api) throws Failure, InterruptedException {
      print(api.get(path(backup)), VIEW);
    }
  }

  @Command(
      name = "create",
      mixinStandardHelpOptions = true,
      description = {
        "Backs up a volume, or several at one instant.",
        "Example: ashlar backup create monday --volume shop/data --target offsite"
      })
  static final class Create extends JobVerb {
    @Parameters(index = "0", paramLabel = "NAME", description = "A unique name.")
    private String name;

    @Option(
        names = "--volume",
        paramLabel = "VOLUME",
        required = true,
        description = "A name, id or NAMESPACE/CLAIM; repeat it for a group.")
    private List<String> volumes;

    @Option(
        names = "--target",
        paramLabel = "NAME",
        required = true,
        description = "The backup target.")
    private String target;

    @Option(
        names = "--full",
        description = "Upload everything, sharing nothing with earlier backups.")
    private boolean full;

    @Mixin private RepeatGuard repeat;

    @Override
    void run(Api api) throws Failure, InterruptedException {
      ObjectNode body = object().put("name", name).put("target", target).put("full", full);
      volumes.forEach(body.putArray("volumes")::add);
      List<JsonNode> backups =
          api.ask("POST", "/backups", body).path("items").valueStream().toList();
      repeat.run(
          "backup " + backups.stream().map(it -> it.path("id").asText()).toList(),
          Optional.of(backups)
              .filter(all -> all.stream().allMatch(it -> is(it, "state", "ready")))
              .map(
                  all ->
                      "backup '%s' already exists: it was made at %s"
                          .formatted(name, all.getFirst().path("createdAt").asText())),
          notes(),
          () -> await(api, backups));
    }

    private void await(Api api, List<JsonNode> backups) throws Failure, InterruptedException {
      ObjectNode all = object();
      for (JsonNode begun : backups) {
        JsonNode backup =
            follow(api, path(begun), "backing up", it -> is(it, "state", "pending", "running"));
        if (is(backup, "state", "failed", "deleting")) {
          throw failure(
              "the backup failed or was deleted",
              backup,
              "Fix the cause, delete this backup and create it again.");
        }
        if (is(backup, "verification", "damaged")) {
          throw failure("the backup is damaged", backup, "Create a backup with another name.");
        }
        warnOfDamage(api, backup);
        all.withArrayProperty("items").add(backup);
      }
      print(volumes.size() == 1 ? all.at("/items/0") : all, VIEW);
    }

    private void warnOfDamage(Api api, JsonNode backup) throws Failure, InterruptedException {
      String query =
          "/backups?volume=%s&target=%s"
              .formatted(Api.part(backup.path("volumeId").asText()), Api.part(target));
      long damaged =
          api.all(query, "createdAt")
              .path("items")
              .valueStream()
              .filter(it -> is(it, "verification", "damaged"))
              .count();
      if (damaged > 0) {
        notes()
            .printf(
                "warning: earlier backups of %s that are damaged and cannot be restored: %d. See"
                    + " 'ashlar backup list'.%n",
                Terminal.printable(backup.path("volumeName").asText()), damaged);
      }
    }
  }

  @Command(
      name = "verify",
      mixinStandardHelpOptions = true,
      description = "Downloads a backup on a node and checks every object.")
  static final class Verify extends JobVerb {
    @Parameters(index = "0", paramLabel = "BACKUP", description = "Its name or id.")
    private String backup;

    @Override
    void run(Api api) throws Failure, InterruptedException {
      JsonNode result =
          follow(
              api,
              path(api.ask("POST", path(backup) + "/verify", null)),
              "verifying",
              it -> is(it, "verification", "running"));
      if (is(result, "verification", "damaged")) {
        throw failure(
            "the backup is damaged",
            result,
            "Create a new backup, which will be full. 'ashlar backup list' shows which others share"
                + " the damage.");
      }
      if (is(result, "verification", "failed", "none")) {
        throw failure(
            "the backup could not be verified", result, "Fix the cause and repeat the command.");
      }
      print(result, VIEW);
    }
  }

  @Command(
      name = "delete",
      mixinStandardHelpOptions = true,
      description = "Deletes or cancels a backup. All others stay restorable.")
  static final class Delete extends JobVerb {
    @Parameters(index = "0", paramLabel = "BACKUP", description = "Its name or id.")
    private String backup;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    @Override
    void run(Api api) throws Failure, InterruptedException {
      JsonNode found = api.get(path(backup));
      String what =
          Terminal.printable(
              "backup %s of volume %s"
                  .formatted(found.path("name").asText(), found.path("volumeName").asText()));
      if (!yes) {
        Deletion.requireMeant("Delete " + what + "?", what + " was not deleted");
      }
      var _ = api.ask("DELETE", path(found), null);
      try {
        JsonNode left = follow(api, path(found), "deleting", it -> !it.path("stalled").asBoolean());
        if (left.path("stalled").asBoolean()) {
          throw failure(
              what + " is not completely deleted", left, "Fix the cause and repeat the command.");
        }
        out().println(what + " is being deleted");
      } catch (Failure failed) {
        if (failed.exitCode() != Failures.NOT_FOUND) {
          throw failed;
        }
        out().println(what + " is deleted");
      }
    }
  }
}
