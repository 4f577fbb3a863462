package io.ashlar.controller.metadata.keys;

import io.ashlar.controller.metadata.Records;
import io.ashlar.keys.WrappedKey;
import java.util.Optional;
import java.util.function.Function;

/** Finds the records whose data would be lost with the cluster key. */
public final class KeyDependents {
  private KeyDependents() {}

  /** As a reason for a message. A consistent read, in which an unreadable record counts. */
  public static <T> Optional<String> first(
      Records<T> records,
      Function<T, Optional<WrappedKey>> key,
      Function<Records.Versioned<T>, String> name) {
    return records.list().stream()
        .filter(it -> key.apply(it.value()).filter(WrappedKey::needsClusterKey).isPresent())
        .map(it -> name.apply(it) + " needs it")
        .findFirst()
        .or(() ->
            records.unreadable().stream()
                .map(it -> "the unreadable record " + it.name() + " may need it")
                .findFirst());
  }
}
