package io.ashlar.cli.command.backup;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.Backup;
import io.ashlar.cli.client.generated.BackupTargetSpec;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.command.ConnectionOptions;
import io.ashlar.cli.support.Failure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar backup mount}. */
@Command(
    name = "mount",
    mixinStandardHelpOptions = true,
    description = {
      "Mounts a backup read-only until it is unmounted, and downloads only what is read. Needs"
          + " root, the bucket and the key.",
      "Example: ashlar backup mount monday /mnt --url s3://backups/prod --region eu-west-1"
    })
final class BackupMount implements Callable<Integer> {
  @Parameters(
      index = "0",
      paramLabel = "BACKUP",
      description = "Its name or id, or NAMESPACE/CLAIM for the claim's newest.")
  private String backup;

  @Parameters(index = "1", paramLabel = "PATH", description = "A directory.")
  private Path path;

  @Option(
      names = "--url",
      paramLabel = "URL",
      description = "Of the target. Default: ask the cluster where the backup is.")
  private String url;

  @Option(
      names = "--device",
      description =
          "Create PATH as a link to a block device. Writes to it are discarded at the end.")
  private boolean device;

  @Mixin private OfflineTool tool;
  @Mixin private ConnectionOptions server;

  @Override
  public Integer call() throws Failure, InterruptedException {
    require(!backup.isEmpty() && !path.toString().isEmpty(), "BACKUP and PATH must not be empty");
    if (url == null) {
      try (Api api = new Api(server.address(), server.connect(), Duration.ofMinutes(1))) {
        Backup found = FileCommands.findBackup(api, backup);
        BackupTargetSpec spec = api.call(Operations.getBackupTarget(found.target())).spec();
        backup = found.id();
        url = spec.url();
        tool.defaultTo(spec);
      }
    }
    return tool.run(url, backup, "--mount=" + path, "--device=" + device);
  }
}
