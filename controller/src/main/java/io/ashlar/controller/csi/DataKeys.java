package io.ashlar.controller.csi;

import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.keys.KeyException;
import io.ashlar.keys.WrappedKey;
import java.util.Map;
import java.util.Optional;

/** Chooses the wrapped data key of a new volume. */
record DataKeys(VolumeWork work) {
  /**
   * A volume from a snapshot has the data key of its source, since it has blocks of that: whoever
   * asks has to have the wrapping key, too.
   */
  Optional<WrappedKey> forNew(
      Map<String, String> secrets,
      Optional<VolumeSource> source,
      Optional<WrappedKey> ofBackup,
      boolean encrypted) {
    Optional<WrappedKey> its = source.flatMap(it -> it.volume().key()).or(() -> ofBackup);
    if ((source.isPresent() || its.isPresent()) && its.isPresent() != encrypted) {
      throw Requests.invalid(
          "the source is %s: the new one has to be, too (ashlar.io/encryption)",
          its.isPresent() ? "encrypted" : "not encrypted");
    }
    if (!encrypted) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          its.map(key -> work.keys().inherit(key, secrets))
              .orElseGet(() -> work.keys().newKey(secrets)));
    } catch (KeyException refused) {
      Kind kind =
          switch (refused.kind()) {
            case WRONG -> Kind.NO_KEY;
            case DENIED -> Kind.FORBIDDEN;
            case UNREACHABLE -> Kind.UNREACHABLE;
          };
      throw new RefusedException(kind, "%s", refused.getMessage());
    }
  }
}
