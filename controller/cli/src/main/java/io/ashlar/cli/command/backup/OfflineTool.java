package io.ashlar.cli.command.backup;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.client.generated.BackupTargetSpec;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import picocli.CommandLine.Option;

/**
 * The options for reading a target without a cluster. The CLI has no storage client, so it runs the
 * node module's tool.
 */
final class OfflineTool {
  @Option(
      names = "--endpoint",
      paramLabel = "URL",
      description = "Of an S3 server other than AWS, or of an Azure storage account.")
  private String endpoint = "";

  @Option(names = "--region", paramLabel = "NAME", description = "The bucket's region.")
  private String region = "";

  @Option(
      names = "--secret",
      paramLabel = "FILE",
      description =
          "Has AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or the AZURE_STORAGE_ entries, as"
              + " KEY=VALUE lines. Default: the environment.")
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
      description =
          "The saved cluster key or your own wrapping key, for an encrypted target or volume.")
  private String keyFile = "";

  @Option(
      names = "--volume-key-file",
      paramLabel = "FILE",
      description = "The wrapping key of an encrypted volume, if --key-file has only the target's.")
  private String volumeKeyFile = "";

  @Option(
      names = "--as-of",
      paramLabel = "TIME",
      description = "Read a versioned bucket as it was at this RFC 3339 time.")
  private String asOf = "";

  private String caText = "";

  /** Fills the options that were not given. Without Kubernetes, a target's secrets are files. */
  void defaultTo(BackupTargetSpec spec) {
    Predicate<String> isFile = it -> it.startsWith("/") && Files.isReadable(Path.of(it));
    endpoint = or(endpoint, spec.endpoint());
    region = or(region, spec.region());
    asOf = or(asOf, spec.asOf());
    secret = or(secret, spec.secret().filter(isFile));
    keyFile = or(keyFile, spec.keySecret().filter(isFile));
    virtualHosted |= spec.virtualHosted().orElse(false);
    caText = spec.ca().orElse("");
  }

  private static String or(String given, Optional<String> otherwise) {
    return given.isEmpty() ? otherwise.orElse("") : given;
  }

  /** Returns the tool's exit code. */
  int run(String url, String backup, String... action) throws Failure, InterruptedException {
    String launcher = System.getenv("ASHLAR_LAUNCHER");
    require(launcher != null, "run this with 'ashlar' on Linux, from the tarball or the image");
    ProcessBuilder tool =
        new ProcessBuilder(
            launcher,
            "backup-export",
            "--url=" + url,
            "--backup=" + backup,
            "--endpoint=" + endpoint,
            "--region=" + region,
            "--secret=" + secret,
            "--endpoint-ca=" + ca,
            "--endpoint-ca-text=" + caText,
            "--virtual-hosted=" + virtualHosted,
            "--key-file=" + keyFile,
            "--volume-key-file=" + volumeKeyFile,
            "--as-of=" + asOf);
    tool.command().addAll(List.of(action));
    tool.environment().remove("ASHLAR_KUBECTL_PLUGIN");
    try {
      Process running = tool.inheritIO().start();
      Runtime.getRuntime()
          .addShutdownHook(
              new Thread(() -> {
                running.destroy();
                running.onExit().join();
              }));
      return running.waitFor();
    } catch (IOException failed) {
      throw new Failure(ExitCodes.FAILED, failed.getMessage(), "Check the installation.");
    }
  }
}
