package io.ashlar.controller.platform.orchestrator;

import io.ashlar.backup.SecretFile;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.model.VolumeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Without Kubernetes, a secret is a file of KEY=VALUE lines on the controllers. */
public final class StandaloneEnvironment implements BackupEnvironment {
  private static final long FILE_BYTES_MAX = 64 << 10;

  @Override
  public Map<String, String> secret(String name) {
    Path file = Path.of(name);
    try {
      if (!file.isAbsolute() || !Files.isRegularFile(file) || Files.size(file) > FILE_BYTES_MAX) {
        throw new RefusedException(
            Kind.WRONG_STATE,
            "secret '%s' must be the absolute path of a file of up to 64 KiB on the controller",
            name);
      }
      return SecretFile.parse(Files.readAllBytes(file));
    } catch (IllegalArgumentException malformed) {
      throw new RefusedException(
          Kind.WRONG_STATE, "cannot use secret file %s: %s", name, malformed.getMessage());
    } catch (IOException failed) {
      throw new RefusedException(Kind.WRONG_STATE, "cannot read secret file %s: %s", name, failed);
    }
  }

  @Override
  public List<VolumeId> claimedVolumes(String namespace, String selector) {
    throw new RefusedException(
        Kind.INVALID, "there are no claims without Kubernetes: select volumes by name");
  }
}
