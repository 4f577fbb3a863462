package io.ashlar.node.backup;

import io.ashlar.backup.BackupException;
import io.ashlar.control.v1.TargetAccess;
import io.ashlar.tls.Pem;
import java.io.IOException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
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
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

  /** Ends an upload that the server has stopped reading. */
  private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(5);

  private final Deque<SdkAutoCloseable> open = new ArrayDeque<>();
  private final S3Client s3;

  S3Clients(TargetAccess target) {
    UrlConnectionHttpClient.Builder http = http(target.getEndpoint());
    if (!target.getCa().isEmpty()) {
      TrustManager[] trusted = trust(target.getCa());
      http.tlsTrustManagersProvider(() -> trusted);
    }
    S3ClientBuilder builder =
        configured(S3Client.builder(), target)
            .httpClientBuilder(http)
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

  private static UrlConnectionHttpClient.Builder http(String endpoint) {
    return UrlConnectionHttpClient.builder()
        .proxyConfiguration(S3Proxy.of(endpoint, System.getenv()))
        .connectionTimeout(CONNECT_TIMEOUT)
        .socketTimeout(READ_TIMEOUT);
  }

  private static <B extends AwsClientBuilder<B, ?>> B configured(B builder, TargetAccess target) {
    return builder
        .region(Region.of(target.getRegion()))
        .defaultsMode(DefaultsMode.STANDARD)
        .overrideConfiguration(
            it ->
                it.defaultProfileFile(ProfileFile.aggregator().build())
                    .retryStrategy(RetryMode.STANDARD)
                    .apiCallAttemptTimeout(REQUEST_TIMEOUT));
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
                  .httpClientBuilder(http(""))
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

  static TrustManager[] trust(String pem) {
    try {
      KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
      authorities.load(null, null);
      for (X509Certificate certificate : Pem.certificates(pem)) {
        authorities.setCertificateEntry("ca-" + authorities.size(), certificate);
      }
      TrustManagerFactory factory =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(authorities);
      return factory.getTrustManagers();
    } catch (GeneralSecurityException | IOException invalid) {
      throw BackupException.permanent(
          "the target's CA is not a PEM certificate: %s", invalid.getMessage());
    }
  }

  @Override
  public void close() {
    open.forEach(SdkAutoCloseable::close);
  }
}
