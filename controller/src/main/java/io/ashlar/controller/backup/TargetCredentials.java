package io.ashlar.controller.backup;

import static io.ashlar.model.Invariants.require;

import io.ashlar.control.v1.TargetAccess;
import io.ashlar.controller.state.backup.TargetSpec;
import java.util.Map;

/** Reads the Secrets that targets and keys name. */
record TargetCredentials(Catalog catalog, BackupEnvironment environment) {
  Map<String, String> secret(String nameOrEmpty) {
    return nameOrEmpty.isEmpty() ? Map.of() : environment.secret(nameOrEmpty);
  }

  /** Credentials are read for every job, so that rotation needs no restart. */
  TargetAccess access(String target) {
    TargetSpec spec = catalog.target(target).value().spec();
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
            .setAccessKeyId(secret.getOrDefault("AWS_ACCESS_KEY_ID", "").strip())
            .setSecretAccessKey(secret.getOrDefault("AWS_SECRET_ACCESS_KEY", "").strip())
            .setSessionToken(secret.getOrDefault("AWS_SESSION_TOKEN", "").strip())
            .build();
    require(
        spec.secret().isEmpty()
            || !(access.getAccessKeyId().isEmpty() || access.getSecretAccessKey().isEmpty()),
        "secret '%s' needs the entries AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY",
        spec.secret());
    return access;
  }
}
