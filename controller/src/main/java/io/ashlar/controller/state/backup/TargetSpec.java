package io.ashlar.controller.state.backup;

import static io.ashlar.model.Invariants.require;
import static java.util.Objects.requireNonNullElse;

import io.ashlar.controller.state.Sha256;
import io.ashlar.model.ByteSizes;
import io.ashlar.model.StoredAs;

/** Where backups go, as the user wrote it. docs/guides/backup.md describes the fields. */
public record TargetSpec(
    @StoredAs(value = "url", since = 2) String url,
    @StoredAs(value = "endpoint", since = 2) String endpoint,
    @StoredAs(value = "region", since = 2) String region,
    @StoredAs(value = "ca", since = 2) String ca,
    @StoredAs(value = "secret", since = 2) String secret,
    @StoredAs(value = "rate", since = 2) String rate,
    @StoredAs("workloadIdentity") Boolean workloadIdentity,
    @StoredAs("virtualHosted") Boolean virtualHosted,
    @StoredAs("readOnly") Boolean readOnly,
    @StoredAs("allowCrossNamespaceRestore") Boolean allowCrossNamespaceRestore,
    @StoredAs("pollSeconds") Integer pollSeconds) {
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
  }

  /** Not in the constructor: an invalid custom resource stays readable, to show its error. */
  public void validate() {
    boolean s3 = url.matches("s3://[-\\w.]{3,63}" + PATH.formatted(0));
    require(
        s3 || url.matches("file://" + PATH.formatted(1)),
        "invalid url: use s3://BUCKET/PREFIX or file:///PATH");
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
        s3 || ((endpoint + secret).isEmpty() && !workloadIdentity),
        "a directory target takes no endpoint or credentials");
    require(pollSeconds >= 1, "pollSeconds must be at least 1");
    require(
        bytesPerSecond() == 0 || bytesPerSecond() >= 64 << 10,
        "rate must be at least 64Ki, or 0 for no limit");
  }

  public long bytesPerSecond() {
    return rate.equals("0") ? 0 : ByteSizes.parse(rate.isEmpty() ? "200Mi" : rate);
  }

  /** Identifies the repository. */
  public String location() {
    return (endpoint + " " + url).strip();
  }

  String fingerprint() {
    return Sha256.hex(toString()).substring(0, 16);
  }
}
