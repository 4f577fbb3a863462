package io.ashlar.controller.metadata.keys;

import java.util.Map;
import java.util.stream.Collectors;

/** The entries of a Secret that make up a wrapping key. Only these may be sent to a node. */
public final class KeyEntries {
  /** Holds Base64 keys, one per line. */
  public static final String LOCAL = "encryption-key";

  private KeyEntries() {}

  public static Map<String, String> of(Map<String, String> secret) {
    return secret.entrySet().stream()
        .filter(it -> it.getKey().equals(LOCAL) || it.getKey().startsWith("vault-"))
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }
}
