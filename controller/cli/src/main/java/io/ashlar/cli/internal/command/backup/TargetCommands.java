package io.ashlar.cli.internal.command.backup;

import io.ashlar.cli.internal.ExitCodes;
import io.ashlar.cli.internal.Failure;
import io.ashlar.cli.internal.client.Api;
import io.ashlar.cli.internal.client.binding.Call;
import io.ashlar.cli.internal.client.generated.BackupTarget;
import io.ashlar.cli.internal.client.generated.BackupTargetPage;
import io.ashlar.cli.internal.client.generated.BackupTargetSpec;
import io.ashlar.cli.internal.client.generated.BackupTargetState;
import io.ashlar.cli.internal.client.generated.Operations;
import io.ashlar.cli.internal.command.JobVerb;
import io.ashlar.cli.internal.command.NamedResource;
import io.ashlar.cli.internal.view.JobProgress;
import io.ashlar.cli.internal.view.TargetView;
import io.ashlar.cli.internal.view.View;
import io.ashlar.internal.text.TextFiles;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar backup target}. */
@Command(
    name = "target",
    mixinStandardHelpOptions = true,
    description = "Manages the buckets and directories that hold backups.",
    subcommands = {
      NamedResource.Listing.class,
      NamedResource.Get.class,
      TargetCommands.Put.class,
      TargetCommands.Sync.class,
      TargetCommands.Delete.class
    })
final class TargetCommands extends NamedResource<BackupTarget> {
  private static final View<BackupTarget> VIEW = new TargetView();

  TargetCommands() {
    super("target", VIEW);
  }

  @Override
  protected Call<BackupTargetPage> list() {
    return Operations.listBackupTargets();
  }

  @Override
  protected Call<BackupTarget> get(String name) {
    return Operations.getBackupTarget(name);
  }

  @Override
  protected Call<?> delete(String name) {
    return Operations.deleteBackupTarget(name);
  }

  @Command(
      name = "delete",
      mixinStandardHelpOptions = true,
      description = "Deletes a target. Its backups stay in the bucket or directory.")
  static final class Delete extends Removal {}

  abstract static class TargetVerb extends JobVerb {

    @Parameters(index = "0", paramLabel = "NAME", description = "Its name.")
    String name;

    final void await(Api api) throws Failure, InterruptedException {
      BackupTarget target =
          follow(
              api,
              Operations.getBackupTarget(name),
              JobProgress::of,
              "listing",
              it -> it.state().is(BackupTargetState.PENDING));
      if (target.state().is(BackupTargetState.UNAVAILABLE)) {
        throw failure(
            "target " + name + " is saved, but unavailable",
            target.message(),
            "Fix the cause and repeat the command.");
      }
      print(target, VIEW);
    }
  }

  @Command(
      name = "set",
      mixinStandardHelpOptions = true,
      description = {
        "Creates or replaces a target, and checks it from a node.",
        "Example: ashlar backup target set offsite s3://backups/prod --region eu-west-1 --secret"
            + " ashlar-backup"
      })
  static final class Put extends TargetVerb {

    @Parameters(
        index = "1",
        paramLabel = "URL",
        description =
            "s3://BUCKET/PREFIX, azure://CONTAINER/PREFIX, or file:///PATH on every node.")
    private String url;

    @Option(
        names = "--endpoint",
        paramLabel = "URL",
        description = "Of an S3 server other than AWS, or of an Azure storage account.")
    private String endpoint;

    @Option(names = "--region", paramLabel = "NAME", description = "The bucket's region.")
    private String region;

    @Option(
        names = "--secret",
        paramLabel = "NAME",
        description =
            "Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or the AZURE_STORAGE_"
                + " entries. Without Kubernetes, a file of KEY=VALUE lines on the controllers.")
    private String secret;

    @Option(
        names = "--workload-identity",
        description = "Use the node daemons' identity instead of a secret.")
    private boolean workloadIdentity;

    @Option(
        names = "--endpoint-ca",
        paramLabel = "FILE",
        description = "Certificates to trust for the endpoint, in PEM.")
    private Path ca;

    @Option(names = "--virtual-hosted", description = "Put the bucket in the endpoint's host name.")
    private boolean virtualHosted;

    @Option(names = "--read-only", description = "Only restore from it.")
    private boolean readOnly;

    @Option(
        names = "--allow-cross-namespace-restore",
        description = "Let claims restore other namespaces' backups.")
    private boolean allowCrossNamespaceRestore;

    @Option(
        names = "--rate",
        paramLabel = "SIZE",
        description = "Bytes a second for each transfer; 0 is no limit. Default: 200Mi.")
    private String rate;

    @Option(
        names = "--poll-seconds",
        paramLabel = "N",
        description = "How often to look for other clusters' backups. Default: 60.")
    private Integer pollSeconds;

    @Option(
        names = "--encrypted",
        description = "Encrypt every object, with the cluster key or key file.")
    private boolean encrypted;

    @Option(
        names = "--key-secret",
        paramLabel = "NAME",
        description = "Encrypt every object, with the key or the Vault entries of this Secret.")
    private String keySecret;

    @Option(
        names = {"--server-side-encryption", "--sse"},
        paramLabel = "ALGORITHM",
        description = "Have S3 encrypt: AES256, aws:kms or aws:kms:dsse.")
    private String serverSideEncryption;

    @Option(names = "--kms-key-id", paramLabel = "ID", description = "The key for aws:kms.")
    private String kmsKeyId;

    @Option(
        names = "--as-of",
        paramLabel = "TIME",
        description =
            "Read a versioned bucket as it was at this RFC 3339 time. Implies --read-only.")
    private String asOf;

    @Override
    protected void run(Api api) throws Failure, InterruptedException {
      BackupTargetSpec.Builder spec =
          BackupTargetSpec.builder()
              .url(url)
              .endpoint(endpoint)
              .region(region)
              .secret(secret)
              .workloadIdentity(workloadIdentity)
              .virtualHosted(virtualHosted)
              .readOnly(readOnly || asOf != null)
              .encrypted(encrypted ? true : null)
              .keySecret(keySecret)
              .serverSideEncryption(serverSideEncryption)
              .kmsKeyId(kmsKeyId)
              .asOf(asOf)
              .allowCrossNamespaceRestore(allowCrossNamespaceRestore)
              .rate(rate)
              .pollSeconds(pollSeconds == null ? null : pollSeconds.longValue());
      try {
        spec.ca(ca == null ? "" : TextFiles.read(ca));
      } catch (IOException unreadable) {
        throw new Failure(
            ExitCodes.INVALID_USAGE,
            "cannot read " + ca + ": " + unreadable,
            "Give --endpoint-ca a PEM file.");
      }
      api.send(Operations.putBackupTarget(name, spec.build()));
      await(api);
    }
  }

  @Command(
      name = "sync",
      mixinStandardHelpOptions = true,
      description = "Checks a target and rereads its list of backups now.")
  static final class Sync extends TargetVerb {

    @Override
    protected void run(Api api) throws Failure, InterruptedException {
      api.send(Operations.syncBackupTarget(name));
      await(api);
    }
  }
}
