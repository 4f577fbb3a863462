package io.ashlar.cli.command.backup;

import io.ashlar.cli.client.generated.BackupTargetSpec;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.text.TextFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The fields of a target as options. Each is null unless it is given. */
final class TargetOptions {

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
  private Boolean workloadIdentity;

  @Option(
      names = "--endpoint-ca",
      paramLabel = "FILE",
      description = "Certificates to trust for the endpoint, in PEM.")
  private Path ca;

  @Option(names = "--virtual-hosted", description = "Put the bucket in the endpoint's host name.")
  private Boolean virtualHosted;

  @Option(names = "--read-only", description = "Only restore from it.")
  private Boolean readOnly;

  @Option(
      names = "--allow-cross-namespace-restore",
      description = "Let claims restore other namespaces' backups.")
  private Boolean allowCrossNamespaceRestore;

  @Option(
      names = "--rate",
      paramLabel = "SIZE",
      description = "Bytes a second for each transfer; 0 is no limit. Default: 200Mi.")
  private String rate;

  @Option(
      names = "--poll-seconds",
      paramLabel = "N",
      description = "How often to look for other clusters' backups. Default: 60.")
  private Long pollSeconds;

  @Option(
      names = "--encrypted",
      description = "Encrypt every object, with the cluster key or key file.")
  private Boolean encrypted;

  @Option(
      names = "--key-secret",
      paramLabel = "NAME",
      description = "Encrypt every object, with the key or the Vault entries of this Secret.")
  private String keySecret;

  @Option(
      names = "--server-side-encryption",
      paramLabel = "ALGORITHM",
      description = "Have S3 encrypt: AES256, aws:kms or aws:kms:dsse.")
  private String serverSideEncryption;

  @Option(names = "--kms-key-id", paramLabel = "ID", description = "The key for aws:kms.")
  private String kmsKeyId;

  @Option(
      names = "--as-of",
      paramLabel = "TIME",
      description = "Read a versioned bucket as it was at this RFC 3339 time. Implies --read-only.")
  private String asOf;

  /** Sets only the given options. */
  BackupTargetSpec applyTo(BackupTargetSpec.Builder spec) throws Failure {
    Optional.ofNullable(endpoint).ifPresent(spec::endpoint);
    Optional.ofNullable(region).ifPresent(spec::region);
    Optional.ofNullable(secret).ifPresent(spec::secret);
    Optional.ofNullable(workloadIdentity).ifPresent(spec::workloadIdentity);
    Optional.ofNullable(virtualHosted).ifPresent(spec::virtualHosted);
    Optional.ofNullable(readOnly).ifPresent(spec::readOnly);
    Optional.ofNullable(allowCrossNamespaceRestore).ifPresent(spec::allowCrossNamespaceRestore);
    Optional.ofNullable(rate).ifPresent(spec::rate);
    Optional.ofNullable(pollSeconds).ifPresent(spec::pollSeconds);
    Optional.ofNullable(encrypted).ifPresent(spec::encrypted);
    Optional.ofNullable(keySecret).ifPresent(spec::keySecret);
    Optional.ofNullable(serverSideEncryption).ifPresent(spec::serverSideEncryption);
    Optional.ofNullable(kmsKeyId).ifPresent(spec::kmsKeyId);
    Optional.ofNullable(asOf).ifPresent(spec::asOf);

    if (asOf != null && !asOf.isEmpty()) {
      spec.readOnly(true);
    }
    if (ca != null) {
      try {
        spec.ca(ca.toString().isEmpty() ? "" : TextFiles.read(ca));
      } catch (IOException unreadable) {
        throw new Failure(
            ExitCodes.INVALID_USAGE,
            "cannot read " + ca + ": " + unreadable,
            "Give --endpoint-ca a PEM file.");
      }
    }
    return spec.build();
  }
}
