package io.ashlar.controller.volume;

import io.ashlar.controller.cluster.request.Checks;
import io.ashlar.controller.metadata.keys.WrappingKeys;
import io.ashlar.controller.snapshot.SnapshotContent;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.keys.KeyException;
import io.ashlar.keys.WrappedKey;
import java.util.Map;
import java.util.Optional;

/** Chooses the wrapped data key of a new volume. */
record DataKeys(WrappingKeys keys) {
  /**
   * A clone shares blocks with its source, and so inherits its data key. The caller must hold the
   * wrapping key too.
   *
   * @param requested empty to follow the source, as for the unlabelled claims of backup tools
   */
  Optional<WrappedKey> forNew(
      Map<String, String> secrets,
      Optional<SnapshotContent> source,
      Optional<WrappedKey> ofBackup,
      Optional<Boolean> requested) {
    Optional<WrappedKey> inherited = source.flatMap(it -> it.volume().key()).or(() -> ofBackup);
    boolean encrypted = requested.orElse(inherited.isPresent());
    if ((source.isPresent() || inherited.isPresent()) && inherited.isPresent() != encrypted) {
      throw Checks.invalid(
          "the source is %s, and the new volume must match it: set ashlar.io/encryption=%s, or use"
              + " a class that does not set it",
          inherited.isPresent() ? "encrypted" : "not encrypted", inherited.isPresent());
    }
    if (!encrypted) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          inherited.map(key -> keys.inherit(key, secrets)).orElseGet(() -> keys.newKey(secrets)));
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
