package io.ashlar.node.backup;

import static io.ashlar.model.Invariants.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.backup.BackupException;
import io.ashlar.backup.ObjectStore;
import io.ashlar.backup.Repository;
import io.ashlar.backup.RepositoryKeys;
import io.ashlar.backup.SecretFile;
import io.ashlar.codec.DataKey;
import io.ashlar.control.v1.TargetAccess;
import io.ashlar.keys.Keyring;
import io.ashlar.keys.WrappedKey;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** A target and its keys from a command line, for the tools that need no cluster. */
final class OfflineTarget {
  private static final int FILE_BYTES_MAX = 64 << 10;

  @Option(names = "--url", required = true)
  String url;

  @Option(names = "--as-of")
  private String asOf = "";

  @Option(names = "--volume-key-file")
  private String volumeKeyFile = "";

  @Option(names = "--endpoint")
  private String endpoint = "";

  @Option(names = "--region")
  private String region = "";

  @Option(names = "--endpoint-ca")
  private String ca = "";

  @Option(names = "--endpoint-ca-text")
  private String caText = "";

  @Option(names = "--virtual-hosted", arity = "1")
  private boolean virtualHosted;

  @Option(names = "--secret")
  private String secret = "";

  @Option(names = "--key-file")
  private String keyFile = "";

  /** A pipe can be read only once. */
  private final Map<String, Keyring> keyrings = new HashMap<>();

  ObjectStore open() {
    return TargetStores.open(target());
  }

  Repository repository(ObjectStore store) {
    if (Repository.keyId(store).isEmpty() && Repository.hasBackups(store)) {
      throw BackupException.permanent(
          "the backups are encrypted, and the repository has lost its key: let the cluster that"
              + " wrote them list the target, which stores the key again");
    }
    return Repository.open(
        store,
        Repository.keyId(store)
            .filter(id -> !id.isEmpty())
            .map(id -> {
              List<WrappedKey> copies = new RepositoryKeys(store).copiesOf(id);
              require(
                  !keyFile.isEmpty(),
                  "the repository is encrypted: give one of the wrapping keys %s with"
                      + " --key-file",
                  copies.stream().map(WrappedKey::wrappedBy).toList());
              return RepositoryKeys.unlock(
                      id, copies, keyrings.computeIfAbsent(keyFile, OfflineTarget::keyring))
                  .key();
            }));
  }

  private TargetAccess target() {
    require(
        url.matches("(s3|azure)://[^/]+(/.*)?|file:///.*"),
        "invalid URL '%s': use s3://BUCKET/PREFIX, azure://CONTAINER/PREFIX or file:///PATH",
        url);
    TargetAccess.Builder target = TargetAccess.newBuilder().setUrl(url).setAsOfMillis(asOfMillis());
    require(asOf.isEmpty() || url.startsWith("s3:"), "--as-of needs a versioned S3 bucket");
    boolean azure = url.startsWith("azure:");
    require(
        !azure || !endpoint.isEmpty(),
        "an Azure URL needs --endpoint https://ACCOUNT.blob.core.windows.net");
    if (url.startsWith("file:")) {
      return target.build();
    }
    require(
        !(endpoint + region).isEmpty(),
        "an S3 URL needs --endpoint, or the --region of an AWS bucket");
    require(endpoint.matches("(https?://[^/]+.*)?"), "invalid --endpoint: use https://HOST[:PORT]");
    Map<String, String> credentials =
        secret.isEmpty() ? System.getenv() : SecretFile.parse(read(secret));
    target
        .setEndpoint(endpoint)
        .setRegion(region.isEmpty() ? "us-east-1" : region)
        .setCa(ca.isEmpty() ? caText : new String(read(ca), UTF_8))
        .setVirtualHosted(virtualHosted);
    if (azure) {
      target
          .setAzureAccount(credentials.getOrDefault("AZURE_STORAGE_ACCOUNT", "").strip())
          .setAzureKey(credentials.getOrDefault("AZURE_STORAGE_KEY", "").strip())
          .setAzureSasToken(credentials.getOrDefault("AZURE_STORAGE_SAS_TOKEN", "").strip());
      require(
          !(target.getAzureKey().isEmpty() ? target.getAzureSasToken() : target.getAzureAccount())
              .isEmpty(),
          "AZURE_STORAGE_ACCOUNT and AZURE_STORAGE_KEY, or AZURE_STORAGE_SAS_TOKEN, are needed, in"
              + " the environment or in the file that --secret names");
      return target.build();
    }
    target
        .setAccessKeyId(credentials.getOrDefault("AWS_ACCESS_KEY_ID", "").strip())
        .setSecretAccessKey(credentials.getOrDefault("AWS_SECRET_ACCESS_KEY", "").strip())
        .setSessionToken(credentials.getOrDefault("AWS_SESSION_TOKEN", "").strip());
    require(
        !target.getAccessKeyId().isEmpty() && !target.getSecretAccessKey().isEmpty(),
        "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY are needed, in the environment or in the file"
            + " that --secret names");
    return target.build();
  }

  /** Also reads a pipe, so that a key need not be on a disk. */
  private static byte[] read(String name) {
    try (InputStream in = new FileInputStream(name)) {
      byte[] content = in.readNBytes(FILE_BYTES_MAX + 1);
      require(content.length <= FILE_BYTES_MAX, "%s is larger than 64 KiB", name);
      return content;
    } catch (IOException failed) {
      throw new IllegalArgumentException("cannot read " + failed.getMessage(), failed);
    }
  }

  DataKey unwrap(WrappedKey wrapped) {
    String file = volumeKeyFile.isEmpty() ? keyFile : volumeKeyFile;
    require(
        !file.isEmpty(),
        "the backup is encrypted: give the wrapping key %s with --key-file",
        wrapped.wrappedBy());
    return keyrings.computeIfAbsent(file, OfflineTarget::keyring).unwrap(wrapped);
  }

  static Keyring keyring(String keyFile) {
    Map<String, String> entries = SecretFile.parse(read(keyFile));
    require(
        entries.containsKey("encryption-key")
            || entries.keySet().stream().anyMatch(it -> it.startsWith("vault-")),
        "%s holds no key: expected Base64 keys, one a line, or the entry encryption-key",
        keyFile);
    return Keyring.of(entries, Optional.empty());
  }

  private long asOfMillis() {
    try {
      return asOf.isEmpty() ? 0 : Instant.parse(asOf).toEpochMilli();
    } catch (DateTimeException invalid) {
      throw new IllegalArgumentException(
          "invalid --as-of: use a time such as 2026-03-01T12:00:00Z", invalid);
    }
  }
}
