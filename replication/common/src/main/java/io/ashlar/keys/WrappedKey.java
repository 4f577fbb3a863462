package io.ashlar.keys;

import static io.ashlar.model.Invariants.require;

import io.ashlar.model.StoredAs;

/**
 * A data key as the record of a volume has it. No secret.
 *
 * @param text wrapped, in the form of whoever wrapped it: what stands before the last colon names
 *     the wrapping key
 * @param check by which the right data key is known ({@link io.ashlar.codec.DataKey#check})
 */
public record WrappedKey(
    @StoredAs(value = "text", identity = true) String text, @StoredAs("check") String check) {
  static final String CLUSTER_PREFIX = "cluster:";

  private static final int TEXT_CHARS_MAX = 4096;

  public WrappedKey {
    require(
        text.indexOf(':') > 0 && text.length() <= TEXT_CHARS_MAX,
        "a wrapped key of %s characters that does not say who wrapped it",
        text.length());
    require(check.matches("[0-9a-f]{16}"), "'%s' is no check value of a data key", check);
  }

  /** Whether it is wrapped by the cluster key, which only controllers have. */
  public boolean needsClusterKey() {
    return text.startsWith(CLUSTER_PREFIX);
  }

  /** Names the wrapping key, for people who rotate it. */
  public String wrappedBy() {
    return text.substring(0, text.lastIndexOf(':'));
  }
}
