package io.ashlar.controller.protection.repository;

import static io.ashlar.model.Invariants.require;

import com.google.protobuf.ByteString;
import io.ashlar.backup.BackupException;
import io.ashlar.backup.Manifest;
import io.ashlar.codec.DataKey;
import io.ashlar.control.v1.PointAccess;
import io.ashlar.control.v1.TargetAccess;
import io.ashlar.controller.metadata.keys.KeyEntries;
import io.ashlar.controller.metadata.keys.WrappingKeys;
import io.ashlar.controller.platform.orchestrator.BackupEnvironment;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.backup.TargetRecord;
import io.ashlar.controller.state.backup.TargetSpec;
import io.ashlar.keys.KeyException;
import io.ashlar.keys.Keyring;
import io.ashlar.keys.WrappedKey;
import java.util.Map;
import java.util.function.Supplier;

/** Reads the Secrets that targets and keys name, and unwraps keys. */
public record TargetCredentials(
    BackupRecords catalog, BackupEnvironment environment, WrappingKeys keys) {
  public Map<String, String> secret(String nameOrEmpty) {
    return nameOrEmpty.isEmpty() ? Map.of() : environment.secret(nameOrEmpty);
  }

  /** Credentials are read for every job, so that rotation needs no restart. */
  public TargetAccess access(String target) {
    return access(catalog.target(target).value());
  }

  public TargetAccess access(TargetRecord target) {
    TargetAccess access = withoutKey(target.spec());
    if (!target.spec().encrypts()) {
      return access;
    }
    WrappedKey wrapped =
        target
            .key()
            .filter(_ -> target.initialized().equals(target.spec().location()))
            .orElseThrow(() ->
                target.pending()
                    ? new RefusedException(Kind.IN_PROGRESS, "the target's key is being read")
                    : new RefusedException(
                        Kind.WRONG_STATE, "the target is unavailable: %s", target.message()));
    // A node supplies the wrapped key, and might supply a volume's. So it gets only a derived one.
    DataKey key = refusing(() -> keyring(target.spec()).unwrap(wrapped)).ofRepository();
    return access.toBuilder().setRepositoryKey(ByteString.copyFrom(key.secret())).build();
  }

  Keyring keyring(TargetSpec spec) {
    Map<String, String> secret = secret(spec.keySecret().orElse(""));
    require(
        spec.keySecret().isEmpty()
            || secret.containsKey(KeyEntries.LOCAL)
            || secret.containsKey("vault-address"),
        "secret '%s' needs the entry encryption-key, or those for Vault",
        spec.keySecret().orElse(""));
    require(
        keys.cluster().isPresent() || keys.supplied().suppliesKey(secret),
        "an encrypted target needs a key: set its keySecret, or start the controllers with"
            + " --encryption-key-file");
    return keys.keyring(secret);
  }

  /** With the volume's data key, if it has one. */
  public PointAccess point(Manifest manifest, String keySecret) {
    PointAccess.Builder point = PointAccess.newBuilder().setManifest(manifest.toJson());
    manifest
        .volume()
        .key()
        .ifPresent(it ->
            point.setDataKey(ByteString.copyFrom(refusing(() -> unwrap(it, keySecret)).secret())));
    return point.build();
  }

  private DataKey unwrap(WrappedKey key, String keySecret) {
    if (keySecret.isEmpty() && key.needsClusterKey() && keys.cluster().isPresent()) {
      return keys.cluster().get().unwrap(key).key();
    }
    if (keySecret.isEmpty() && keys.supplied().keyFile().isEmpty()) {
      throw new RefusedException(
          Kind.WRONG_STATE, "the volume is encrypted: name a key Secret with %s", key.wrappedBy());
    }
    return keys.supplied().keyring(secret(keySecret)).unwrap(key);
  }

  static <T> T refusing(Supplier<T> keyOperation) {
    try {
      return keyOperation.get();
    } catch (KeyException failed) {
      throw new RefusedException(
          failed.kind() == KeyException.Kind.UNREACHABLE ? Kind.UNREACHABLE : Kind.WRONG_STATE,
          "%s",
          failed.getMessage());
    } catch (BackupException failed) {
      throw new RefusedException(Kind.WRONG_STATE, "%s", failed.getMessage());
    }
  }

  TargetAccess withoutKey(TargetSpec spec) {
    spec.validate();
    Map<String, String> secret = secret(spec.secret());
    TargetAccess access =
        TargetAccess.newBuilder()
            .setUrl(spec.url())
            .setEndpoint(spec.endpoint())
            .setRegion(spec.region().isEmpty() ? "us-east-1" : spec.region())
            .setCa(spec.ca())
            .setVirtualHosted(spec.virtualHosted())
            .setWorkloadIdentity(spec.workloadIdentity())
            .setBytesPerSecond(spec.bytesPerSecond())
            .setReadOnly(spec.readOnly())
            .setAsOfMillis(spec.asOfMillis())
            .setServerSideEncryption(spec.serverSideEncryption().orElse(""))
            .setKmsKeyId(spec.kmsKeyId().orElse(""))
            .setAzureAccount(secret.getOrDefault("AZURE_STORAGE_ACCOUNT", "").strip())
            .setAzureKey(secret.getOrDefault("AZURE_STORAGE_KEY", "").strip())
            .setAzureSasToken(secret.getOrDefault("AZURE_STORAGE_SAS_TOKEN", "").strip())
            .setAccessKeyId(secret.getOrDefault("AWS_ACCESS_KEY_ID", "").strip())
            .setSecretAccessKey(secret.getOrDefault("AWS_SECRET_ACCESS_KEY", "").strip())
            .setSessionToken(secret.getOrDefault("AWS_SESSION_TOKEN", "").strip())
            .build();
    require(
        !spec.onAzure()
            || spec.workloadIdentity()
            || !(access.getAzureKey().isEmpty()
                    ? access.getAzureSasToken()
                    : access.getAzureAccount())
                .isEmpty(),
        "secret '%s' needs the entries AZURE_STORAGE_ACCOUNT and AZURE_STORAGE_KEY, or"
            + " AZURE_STORAGE_SAS_TOKEN",
        spec.secret());
    require(
        spec.secret().isEmpty()
            || spec.onAzure()
            || !(access.getAccessKeyId().isEmpty() || access.getSecretAccessKey().isEmpty()),
        "secret '%s' needs the entries AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY",
        spec.secret());
    return access;
  }
}
