package io.ashlar.node.backup;

import static io.ashlar.node.backup.HttpFailures.oneLine;

import io.ashlar.backup.BackupException;
import java.util.Optional;
import java.util.Set;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Words a failed S3 request for the operator, and decides whether a retry can help. */
final class S3Failures {
  private static final int CONFLICT = 409;
  private static final int INSUFFICIENT_STORAGE = 507;

  /** R2 reports its bucket lock as a conflict, but it does not pass as others do. */
  private static final String LOCKED = "ObjectLockedByBucketPolicy";

  /** Broken uploads, and Wasabi's throttling. All have the status 400. */
  private static final Set<String> TRANSIENT_CODES =
      Set.of("BadDigest", "IncompleteBody", "RequestTimeout", "RequestRateLimitExceeded");

  private S3Failures() {}

  static BackupException of(String what, String permission, RuntimeException cause) {
    if (!(cause instanceof AwsServiceException refused)) {
      return HttpFailures.unanswered(what, cause);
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
    if (HttpFailures.isTransient(status)
        || (status == CONFLICT && !code.equals(LOCKED))
        || TRANSIENT_CODES.contains(code)) {
      return BackupException.retryable(
          "%s; %s",
          text,
          status == INSUFFICIENT_STORAGE
              ? "free space on the server"
              : "if this lasts, check the server");
    }
    String region =
        details
            .map(AwsErrorDetails::sdkHttpResponse)
            .flatMap(it -> it.firstMatchingHeader("x-amz-bucket-region"))
            .map(HttpFailures::oneLine)
            .orElse("that of the bucket");
    return BackupException.permanent(
        "%s; %s",
        text,
        adviceByCode(code, region)
            .orElseGet(() -> advice(status, code + " " + message, permission)));
  }

  private static Optional<String> adviceByCode(String code, String region) {
    return Optional.ofNullable(
        switch (code) {
          case "InvalidObjectState" ->
              "restore the archived object, and remove the lifecycle rule or the archive tier";
          case "XMinioAdminBucketQuotaExceeded", "QuotaExceeded" ->
              "raise the bucket's quota, or delete backups and expire noncurrent versions";
          case "RequestTimeTooSkewed" -> "check the node's clock";
          case "ExpiredToken", "TokenRefreshRequired" ->
              "the credentials have expired: put new ones into the target's secret";
          case "InvalidToken", "InvalidTokenId" ->
              "AWS_SESSION_TOKEN does not belong to the access key: replace or remove it";
          case "InvalidAccessKeyId" ->
              "check the target's credentials: this endpoint does not know AWS_ACCESS_KEY_ID, or"
                  + " the key is temporary and needs a current AWS_SESSION_TOKEN";
          case "SignatureDoesNotMatch" ->
              "check the target's credentials: AWS_SECRET_ACCESS_KEY is wrong, or a proxy changes"
                  + " the request";
          // A missing object is no failure, so a listing has been taken for an object's name.
          case "NoSuchKey" -> "remove the bucket's name from the end of the target's endpoint";
          case "NoSuchBucket" -> "create the bucket, or correct its name in the target's URL";
          case "PermanentRedirect",
              "AuthorizationHeaderMalformed",
              "IllegalLocationConstraintException",
              "InvalidRegion",
              "InvalidRegionName" ->
              "set the target's region to " + region;
          case LOCKED, "RetentionPolicyNotMet", "ObjectUnderActiveHold" ->
              "the bucket locks the object: wait until its retention has passed, or release its"
                  + " hold";
          default -> null;
        });
  }

  /** For codes that have several causes, such as AccessDenied. */
  private static String advice(int status, String text, String permission) {
    if (text.matches("(?s).*(\\bKMS\\b|kms:).*")) {
      return "check the target's serverSideEncryption and kmsKeyId, and the permissions"
          + " kms:GenerateDataKey and kms:Decrypt";
    }
    if (text.contains("WebIdentity") || text.contains("InvalidIdentityToken")) {
      return "let the role's trust policy accept the service account ashlar-node";
    }
    if (text.contains("cap exceeded")) {
      return "raise the account's cap on storage, downloads or transactions";
    }
    return switch (status) {
      case HttpFailures.NOT_IMPLEMENTED ->
          "the server lacks this feature: remove asOf or serverSideEncryption from the target, or"
              + " use another server";
      case 401, 403 -> "check the target's credentials and their permission " + permission;
      case HttpFailures.PROXY_LOGIN_REQUIRED -> HttpFailures.PROXY_LOGIN_ADVICE;
      case 413 -> "let the server and its proxy accept uploads of 17 MiB";
      default -> "check the target's bucket, region and endpoint";
    };
  }
}
