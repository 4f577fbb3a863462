package io.ashlar.controller.state.backup;

import static io.ashlar.model.Invariants.require;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ashlar.controller.state.Sha256;
import io.ashlar.model.ByteSizes;
import io.ashlar.model.StoredAs;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;

/**
 * Where backups go, as the user wrote it. docs/reference/data-protection.md describes the fields.
 */
public record TargetSpec(
    @StoredAs(value = "url", omitEmpty = true) String url,
    @StoredAs(value = "endpoint", omitEmpty = true) String endpoint,
    @StoredAs(value = "region", omitEmpty = true) String region,
    @StoredAs(value = "ca", omitEmpty = true) String ca,
    @StoredAs(value = "secret", omitEmpty = true) String secret,
    @StoredAs(value = "rate", omitEmpty = true) String rate,
    @StoredAs("workloadIdentity") Boolean workloadIdentity,
    @StoredAs("virtualHosted") Boolean virtualHosted,
    @StoredAs("readOnly") Boolean readOnly,
    @StoredAs("allowCrossNamespaceRestore") Boolean allowCrossNamespaceRestore,
    @StoredAs("pollSeconds") Integer pollSeconds,
    @StoredAs(value = "encrypted", omitEmpty = true) @JsonInclude(JsonInclude.Include.NON_EMPTY)
        Optional<Boolean> encrypted,
    @StoredAs(value = "keySecret", omitEmpty = true) @JsonInclude(JsonInclude.Include.NON_EMPTY)
        Optional<String> keySecret,
    @StoredAs(value = "serverSideEncryption", omitEmpty = true)
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        Optional<String> serverSideEncryption,
    @StoredAs(value = "kmsKeyId", omitEmpty = true) @JsonInclude(JsonInclude.Include.NON_EMPTY)
        Optional<String> kmsKeyId,
    @StoredAs(value = "asOf", omitEmpty = true) @JsonInclude(JsonInclude.Include.NON_EMPTY)
        Optional<String> asOf) {

  private static final String PATH = "(/(?!\\.\\.?(/|$))[-\\w.=+@]+){%d,32}/?";

  public TargetSpec {
    url = requireNonNullElse(url, "");
    endpoint = requireNonNullElse(endpoint, "");
    region = requireNonNullElse(region, "");
    ca = requireNonNullElse(ca, "");
    secret = requireNonNullElse(secret, "");
    rate = requireNonNullElse(rate, "");
    workloadIdentity = requireNonNullElse(workloadIdentity, false);
    virtualHosted = requireNonNullElse(virtualHosted, false);
    readOnly = requireNonNullElse(readOnly, false);
    allowCrossNamespaceRestore = requireNonNullElse(allowCrossNamespaceRestore, false);
    pollSeconds = requireNonNullElse(pollSeconds, 60);
    encrypted = ScheduleSpec.unless(false, encrypted);
    keySecret = ScheduleSpec.unless("", keySecret);
    serverSideEncryption = ScheduleSpec.unless("", serverSideEncryption);
    kmsKeyId = ScheduleSpec.unless("", kmsKeyId);
    asOf = ScheduleSpec.unless("", asOf);
  }

  /** Not in the constructor: an invalid custom resource stays readable, to show its error. */
  public void validate() {
    require(
        !(url + endpoint + secret).matches("(?s).*[?&]sig=.*"),
        "a SAS is a credential, and a target's fields are not secret: put it into the secret's"
            + " entry AZURE_STORAGE_SAS_TOKEN, and use the url azure://CONTAINER/PREFIX");
    boolean s3 = url.matches("s3://[-\\w.]{3,63}" + PATH.formatted(0));
    boolean azure = url.matches("azure://[-a-z0-9]{3,63}" + PATH.formatted(0));
    require(
        s3 || azure || url.matches("file://" + PATH.formatted(1)),
        "invalid url: use s3://BUCKET/PREFIX, azure://CONTAINER/PREFIX or file:///PATH");
    require(
        endpoint.matches("(https?://[-\\w.:\\[\\]]+(/[-\\w./]*)?)?"),
        "invalid endpoint: use https://HOST[:PORT]");
    require(region.matches("[-\\w]*"), "invalid region '%s'", region);
    require(
        !s3 || !(endpoint + region).isEmpty(),
        "an S3 target needs an endpoint, or the region of an AWS bucket");
    require(
        !s3 || secret.isEmpty() == workloadIdentity,
        "an S3 target needs exactly one of secret and workloadIdentity");
    require(
        !azure || !(endpoint.isEmpty() || secret.isEmpty() != workloadIdentity),
        "an Azure target needs the endpoint https://ACCOUNT.blob.core.windows.net, and exactly one"
            + " of secret and workloadIdentity");
    require(
        !azure || !workloadIdentity || endpoint.startsWith("https:"),
        "workloadIdentity on Azure needs an https endpoint");
    validateS3Options(s3);
    require(
        s3 || azure || ((endpoint + secret).isEmpty() && !workloadIdentity),
        "a directory target takes no endpoint or credentials");
    require(pollSeconds >= 1, "pollSeconds must be at least 1");
    require(
        bytesPerSecond() == 0 || bytesPerSecond() >= 64 << 10,
        "rate must be at least 64Ki, or 0 for no limit");
  }

  private void validateS3Options(boolean s3) {
    require(
        s3 || (serverSideEncryption.isEmpty() && asOf.isEmpty()),
        "serverSideEncryption and asOf are only for S3");
    String algorithm = serverSideEncryption.orElse("");
    require(
        algorithm.matches("|AES256|aws:kms(:dsse)?"),
        "invalid serverSideEncryption: use AES256, aws:kms or aws:kms:dsse");
    require(
        kmsKeyId.isEmpty() || algorithm.startsWith("aws:kms"),
        "kmsKeyId needs the serverSideEncryption aws:kms or aws:kms:dsse");
    require(
        kmsKeyId.orElse("").matches("[!-~]{0,2048}"),
        "invalid kmsKeyId: use a key's id, alias or ARN");
    require(asOfMillis() == 0 || readOnly, "a target with asOf must be readOnly");
  }

  /** 0 for the present. */
  public long asOfMillis() {
    try {
      return asOf.map(it -> Instant.parse(it).toEpochMilli()).orElse(0L);
    } catch (DateTimeException | ArithmeticException invalid) {
      throw new IllegalArgumentException(
          "invalid asOf: use a time such as 2026-03-01T12:00:00Z", invalid);
    }
  }

  public boolean encrypts() {
    return encrypted.isPresent() || keySecret.isPresent();
  }

  public boolean onAzure() {
    return url.startsWith("azure:");
  }

  public long bytesPerSecond() {
    return rate.equals("0") ? 0 : ByteSizes.parse(rate.isEmpty() ? "200Mi" : rate);
  }

  /** Identifies the repository. */
  public String location() {
    return (endpoint + " " + url).strip();
  }

  /** Without the unset fields, because stored fingerprints are older than those fields. */
  String fingerprint() {
    return Sha256.hex(toString().replaceAll(", \\w+=Optional.empty", "")).substring(0, 16);
  }
}
