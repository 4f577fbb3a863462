package io.ashlar.node.backup;

import com.google.common.base.Ascii;
import io.ashlar.backup.BackupException;
import java.util.Optional;
import java.util.Set;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Words a failed S3 request for the operator, and decides whether a retry can help. */
final class S3Failures {
  /** Client errors that pass by themselves, by status and by error code. */
  private static final Set<Integer> BUSY = Set.of(408, 409, 429);

  private static final Set<String> BROKEN_UPLOAD =
      Set.of("BadDigest", "IncompleteBody", "RequestTimeout");

  /** Leaves space for the key and the advice in a stored message. */
  private static final int SERVER_CHARS_MAX = 250;

  private S3Failures() {}

  static BackupException of(String what, RuntimeException cause) {
    if (!(cause instanceof AwsServiceException refused)) {
      return BackupException.retryable("%s: %s", what, cause.getMessage());
    }
    Optional<AwsErrorDetails> details = Optional.ofNullable(refused.awsErrorDetails());
    String code = details.map(AwsErrorDetails::errorCode).orElse("");
    String message = details.map(AwsErrorDetails::errorMessage).orElse("");
    int status = refused.statusCode();
    String text =
        "%s: %s (HTTP %d)%s"
            .formatted(
                what,
                code.isEmpty() ? "refused" : oneLine(code),
                status,
                message.isBlank() ? "" : ": \"" + oneLine(message) + "\"");
    return status >= 500 || BUSY.contains(status) || BROKEN_UPLOAD.contains(code)
        ? BackupException.retryable("%s", text)
        : BackupException.permanent("%s; %s", text, advice(code, status));
  }

  private static String advice(String code, int status) {
    return switch (code) {
      case "InvalidObjectState" -> "restore the archived object, and remove the lifecycle rule";
      case "XMinioAdminBucketQuotaExceeded", "QuotaExceeded" ->
          "raise the bucket's quota, or delete backups and expire noncurrent versions";
      case "RequestTimeTooSkewed" -> "check the node's clock";
      default ->
          status == 403
              ? "check the target's credentials and their permissions"
              : "check the target's bucket, region and endpoint";
    };
  }

  /** The server's text ends up in logs and events. */
  static String oneLine(String text) {
    return Ascii.truncate(text.replaceAll("[\\s\\p{Cc}]+", " ").strip(), SERVER_CHARS_MAX, "...");
  }
}
