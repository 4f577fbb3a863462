package io.ashlar.node.backup;

import com.azure.storage.blob.models.BlobStorageException;
import io.ashlar.backup.BackupException;
import io.ashlar.backup.SasToken;
import io.ashlar.control.v1.TargetAccess;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import reactor.core.Exceptions;

/** Words a failed Azure request for the operator, and decides whether a retry can help. */
record AzureFailures(TargetAccess target) {
  BackupException of(String what, Exception cause) {
    if (!(cause instanceof BlobStorageException refused)) {
      return HttpFailures.unanswered(what, Exceptions.unwrap(cause));
    }
    // Without the server's message, which can quote the signature.
    int status = refused.getStatusCode();
    String code = HttpFailures.oneLine(Objects.toString(refused.getErrorCode(), "refused"));
    String text = "%s: %s (HTTP %d)".formatted(what, code, status);
    if (HttpFailures.isTransient(status) || code.equals("Md5Mismatch")) {
      return BackupException.retryable("%s; if this lasts, check the storage account", text);
    }
    if (status == HttpFailures.PROXY_LOGIN_REQUIRED) {
      return BackupException.permanent("%s; %s", text, HttpFailures.PROXY_LOGIN_ADVICE);
    }
    boolean denied = status == 401 || status == 403;
    return BackupException.permanent(
        "%s; %s",
        text,
        sas()
            .filter(_ -> denied)
            .flatMap(it -> it.invalidityAt(Instant.now()))
            .orElseGet(() -> advice(code, denied)));
  }

  private Optional<SasToken> sas() {
    return Optional.of(target.getAzureSasToken())
        .filter(it -> !it.isEmpty() && target.getAzureKey().isEmpty())
        .map(SasToken::new);
  }

  private String advice(String code, boolean denied) {
    return switch (code) {
      case "BlobArchived" -> "rehydrate the blob, and remove the lifecycle rule";
      case "BlobBeingRehydrated" -> "wait until the blob has left the archive tier";
      case "BlobImmutableDueToPolicy" -> "wait until the container's retention has passed";
      case "BlobImmutableDueToLegalHold" -> "clear the legal hold";
      case "SnapshotsPresent" -> "the blob has snapshots, which Ashlar did not take: delete them";
      case "LeaseIdMissing" -> "another program has a lease on the blob: break it";
      case "ContainerNotFound" -> "create the container, or correct its name in the target's URL";
      case "AccountIsDisabled" -> "enable the storage account and its subscription";
      case "AccountRequiresHttps", "AuthorizationProtocolMismatch" -> "use an https endpoint";
      case "KeyBasedAuthenticationNotPermitted" ->
          "the account forbids shared keys: use workloadIdentity or a user delegation SAS";
      case "AuthorizationSourceIPMismatch" -> "use a SAS token that allows the nodes' addresses";
      case "AuthorizationPermissionMismatch",
          "AuthorizationResourceTypeMismatch",
          "AuthorizationServiceMismatch" ->
          sas().isPresent()
              ? "use a SAS token that may read, write, delete and list the container's blobs"
              : "give the identity the role Storage Blob Data Contributor";
      case "AuthorizationFailure" ->
          "let the account's firewall admit the nodes, and " + credentialsAdvice();
      default -> denied ? credentialsAdvice() : "check the target's container and endpoint";
    };
  }

  private String credentialsAdvice() {
    if (target.getWorkloadIdentity()) {
      return "check that the identity is in the account's tenant";
    }
    return sas().isPresent()
        ? "check that the SAS token is complete, for this container, and not revoked"
        : "check AZURE_STORAGE_ACCOUNT, AZURE_STORAGE_KEY and the node's clock";
  }
}
