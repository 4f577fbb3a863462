package io.ashlar.cli.internal.command.backup;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.internal.ExitCodes;
import io.ashlar.cli.internal.Failure;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar backup export}. The CLI has no S3 client, so it runs the node module's tool. */
@Command(
    name = "export",
    mixinStandardHelpOptions = true,
    description = {
      "Writes a backup to a sparse raw image, decrypted. Needs the bucket and the key, and no"
          + " cluster. With only the URL, lists the backups.",
      "Example: ashlar backup export s3://backups/prod monday data.raw --region eu-west-1"
    })
final class BackupExport implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "URL", description = "s3://BUCKET/PREFIX or file:///PATH.")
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

  @Option(names = "--endpoint", paramLabel = "URL", description = "Of an S3 server other than AWS.")
  private String endpoint = "";

  @Option(names = "--region", paramLabel = "NAME", description = "The bucket's region.")
  private String region = "";

  @Option(
      names = "--secret",
      paramLabel = "FILE",
      description =
          "Has AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY as KEY=VALUE lines. Default: the"
              + " environment.")
  private String secret = "";

  @Option(
      names = "--endpoint-ca",
      paramLabel = "FILE",
      description = "Certificates to trust for the endpoint, in PEM.")
  private String ca = "";

  @Option(names = "--virtual-hosted", description = "Put the bucket in the endpoint's host name.")
  private boolean virtualHosted;

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description = "The saved cluster key or your own wrapping key, for an encrypted backup.")
  private String keyFile = "";

  @Override
  public Integer call() throws Failure, InterruptedException {
    require(
        backup.isEmpty() == file.isEmpty(),
        "give both BACKUP and FILE, or only the URL to list the backups");
    String launcher = System.getenv("ASHLAR_LAUNCHER");
    require(
        launcher != null,
        "run this as 'ashlar backup export' on Linux, from the tarball or the image");
    ProcessBuilder tool =
        new ProcessBuilder(
            launcher,
            "backup-export",
            "--url=" + url,
            "--backup=" + backup,
            "--file=" + file,
            "--endpoint=" + endpoint,
            "--region=" + region,
            "--secret=" + secret,
            "--endpoint-ca=" + ca,
            "--virtual-hosted=" + virtualHosted,
            "--key-file=" + keyFile);
    tool.environment().remove("ASHLAR_KUBECTL_PLUGIN");
    try {
      Process running = tool.inheritIO().start();
      Runtime.getRuntime().addShutdownHook(new Thread(running::destroy));
      return running.waitFor();
    } catch (IOException failed) {
      throw new Failure(ExitCodes.FAILED, failed.getMessage(), "Check the installation.");
    }
  }
}
