package io.ashlar.node.backup;

import io.ashlar.backup.BackupException;
import io.ashlar.control.v1.TargetAccess;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.retry.RetryMode;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsWebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/**
 * The SDK clients of one target. No default provider chain is used, so neither profile files nor
 * instance metadata are consulted.
 */
final class S3Clients implements AutoCloseable {
  /** Ends an upload that the server has stopped reading. */
  static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(5);

  private final Deque<SdkAutoCloseable> open = new ArrayDeque<>();
  private final Map<String, String> environment;
  private final Duration requestTimeout;
  private final S3Client s3;

  S3Clients(TargetAccess target, Map<String, String> environment, Duration requestTimeout) {
    this.environment = environment;
    this.requestTimeout = requestTimeout;
    S3ClientBuilder builder =
        configured(S3Client.builder(), target)
            .httpClient(http(Authorities.ofStore(target.getCa(), environment)))
            .credentialsProvider(
                target.getWorkloadIdentity() ? workloadIdentity(target) : fixed(target))
            // Many compatible servers reject trailing checksums and chunked signatures.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .serviceConfiguration(
                it -> it.chunkedEncodingEnabled(false).expectContinueEnabled(false));
    if (!target.getEndpoint().isEmpty()) {
      builder
          .endpointOverride(URI.create(target.getEndpoint()))
          .forcePathStyle(!target.getVirtualHosted());
    }
    s3 = opened(builder.build());
  }

  S3Client s3() {
    return s3;
  }

  private <T extends SdkAutoCloseable> T opened(T part) {
    open.push(part);
    return part;
  }

  private SdkHttpClient http(Authorities authorities) {
    return opened(UrlConnectionHttpClient.create(new S3Connections(authorities, environment)));
  }

  private <B extends AwsClientBuilder<B, ?>> B configured(B builder, TargetAccess target) {
    return builder
        .region(Region.of(target.getRegion()))
        .defaultsMode(DefaultsMode.STANDARD)
        .overrideConfiguration(it ->
            it.defaultProfileFile(ProfileFile.aggregator().build())
                .retryStrategy(RetryMode.STANDARD)
                .apiCallAttemptTimeout(requestTimeout));
  }

  private static AwsCredentialsProvider fixed(TargetAccess target) {
    return StaticCredentialsProvider.create(
        target.getSessionToken().isEmpty()
            ? AwsBasicCredentials.create(target.getAccessKeyId(), target.getSecretAccessKey())
            : AwsSessionCredentials.create(
                target.getAccessKeyId(), target.getSecretAccessKey(), target.getSessionToken()));
  }

  private AwsCredentialsProvider workloadIdentity(TargetAccess target) {
    if (SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE.getStringValue().isPresent()) {
      StsClient sts =
          opened(
              configured(StsClient.builder(), target)
                  .httpClient(http(Authorities.ofIdentityProvider(target.getCa(), environment)))
                  .credentialsProvider(AnonymousCredentialsProvider.create())
                  .build());
      return opened(StsWebIdentityTokenFileCredentialsProvider.builder().stsClient(sts).build());
    }
    if (SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_FULL_URI.getStringValue().isPresent()) {
      return opened(ContainerCredentialsProvider.builder().build());
    }
    throw BackupException.permanent(
        "the node daemon has no workload identity (neither AWS_WEB_IDENTITY_TOKEN_FILE nor"
            + " AWS_CONTAINER_CREDENTIALS_FULL_URI is set): give its service account a role, and"
            + " restart it");
  }

  @Override
  public void close() {
    open.forEach(SdkAutoCloseable::close);
  }
}
