package io.ashlar.cli.command.backup;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.support.Failure;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code ashlar backup export}. */
@Command(
    name = "export",
    mixinStandardHelpOptions = true,
    description = {
      "Writes a backup to a sparse raw image, decrypted. Needs the bucket and the key, and no"
          + " cluster. With only the URL, lists the backups.",
      "Example: ashlar backup export s3://backups/prod monday data.raw --region eu-west-1"
    })
final class BackupExport implements Callable<Integer> {
  @Parameters(
      index = "0",
      paramLabel = "URL",
      description = "s3://BUCKET/PREFIX, azure://CONTAINER/PREFIX or file:///PATH.")
  private String url;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "BACKUP",
      description = "Its name or id, or NAMESPACE/CLAIM for the claim's newest.")
  private String backup = "";

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "FILE",
      description = "The image to create.")
  private String file = "";

  @Mixin private OfflineTool tool;

  @Override
  public Integer call() throws Failure, InterruptedException {
    require(
        backup.isEmpty() == file.isEmpty(),
        "give both BACKUP and FILE, or only the URL to list the backups");
    return tool.run(url, backup, "--file=" + file);
  }
}
