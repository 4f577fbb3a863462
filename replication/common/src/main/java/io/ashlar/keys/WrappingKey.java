package io.ashlar.keys;

import java.util.Optional;

/**
 * A key that wraps data keys, or a service that has one. Every method may wait for it, some seconds
 * at most, and throws {@link KeyException}. Any thread.
 */
interface WrappingKey {
  /** As {@link WrappedKey#text}. */
  String wrap(byte[] secret);

  /** What was wrapped, by this key or an older one that is still known. */
  byte[] unwrap(String text);

  /** The same secret, wrapped by the key that is in use now; empty if it is already. */
  Optional<String> renewed(String text);
}
