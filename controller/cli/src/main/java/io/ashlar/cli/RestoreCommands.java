package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.Failures.Failure;
import io.ashlar.model.ByteSizes;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands of {@code ashlar backup} for restores and standby volumes. */
final class RestoreCommands {
  private static final View VIEW =
      FieldsView.of(
          "VOLUME=/volumeName",
          "STATE=/state",
          "DATA-AS-OF=/appliedAt",
          "APPLYING=/applying",
          "MESSAGE=/message");

  private RestoreCommands() {}

  abstract static class RestoreVerb extends JobVerb {
    final void await(Api api, JsonNode begun) throws Failure, InterruptedException {
      JsonNode restore =
          follow(
              api,
              "/restores/" + begun.path("volumeId").asText(),
              "restoring",
              it ->
                  is(it, "state", "restoring", "promoting")
                      || (is(it, "state", "standby") && is(it, "applied", "")));
      if (is(restore, "state", "failed")) {
        throw failure(
            "the restore failed",
            restore,
            is(restore, "applied", "")
                ? "Fix the cause and repeat the command to resume, or delete the volume."
                : "Fix the cause and repeat the command, or use the last applied backup with"
                    + " 'backup promote --now'.");
      }
      print(restore, VIEW);
    }
  }

  @Command(
      name = "restore",
      mixinStandardHelpOptions = true,
      description = {
        "Creates a volume from a backup. It cannot be attached until it is complete.",
        "Example: ashlar backup restore monday data-restored replicas=1"
      })
  static final class Create extends RestoreVerb {
    @Parameters(index = "0", paramLabel = "BACKUP", description = "Its name or id.")
    private String backup;

    @Parameters(index = "1", paramLabel = "VOLUME", description = "Name of the new volume.")
    private String name;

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

    @Mixin private RepeatGuard repeat;

    @Override
    void run(Api api) throws Failure, InterruptedException {
      ObjectNode body =
          object()
              .put("name", name)
              .put("backup", backup)
              .put("standby", standby)
              .put("keySecret", keySecret);
      VolumeVerb.putParameters(body, parameters);
      if (size != null) {
        body.put("sizeBytes", ByteSizes.parse(size));
      }
      String backupId = api.get("/backups/" + Api.part(backup)).path("id").asText();
      repeat.run(
          "restore " + backupId + " " + name,
          finished(api),
          notes(),
          () -> await(api, api.ask("POST", "/restores", body)));
    }

    /** A standby is unfinished until it is promoted. */
    private Optional<String> finished(Api api) throws Failure, InterruptedException {
      try {
        return Optional.of(api.get("/restores/" + Api.part(name)))
            .filter(it -> is(it, "state", "done") && !is(it, "applied", ""))
            .map(
                it ->
                    ("volume '%s' already exists: it was restored from a backup made at %s, and may"
                            + " have been written to since")
                        .formatted(name, it.path("appliedAt").asText()));
      } catch (Failure failed) {
        if (failed.exitCode() != Failures.NOT_FOUND) {
          throw failed;
        }
        return Optional.empty();
      }
    }
  }

  @Command(
      name = "restores",
      mixinStandardHelpOptions = true,
      description = "Lists restores, standby volumes and imports.")
  static final class Listing extends Verb {
    @Override
    void run(Api api) throws Failure, InterruptedException {
      print(api.get("/restores"), VIEW);
    }
  }

  @Command(
      name = "promote",
      mixinStandardHelpOptions = true,
      description = "Applies the newest backup to a standby, and makes it an ordinary volume.")
  static final class Promote extends RestoreVerb {
    @Parameters(index = "0", paramLabel = "VOLUME", description = "The standby.")
    private String volume;

    @Option(
        names = "--now",
        description = "Do not contact the target: use the last completely applied backup.")
    private boolean now;

    @Option(
        names = "--force",
        description = "After a metadata recovery: accept the volume as it is, even if incomplete.")
    private boolean force;

    @Override
    void run(Api api) throws Failure, InterruptedException {
      await(
          api,
          api.ask(
              "POST",
              "/restores/" + Api.part(volume) + "/promote",
              object().put("now", now).put("force", force)));
    }
  }
}
