package io.ashlar.text;

import io.ashlar.codec.DataKey;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** The lines of a key file, each of which is one wrapping key. */
public final class KeyLines {
  private KeyLines() {}

  public static List<String> of(String text) {
    return TextFiles.normalize(text)
        .lines()
        .map(String::strip)
        .filter(it -> !it.isEmpty())
        .distinct()
        .toList();
  }

  /** The id by which a wrapped key names this one; empty if the line is no key. */
  public static Optional<String> id(String line) {
    try {
      byte[] key = Base64.getDecoder().decode(line);
      return key.length == DataKey.BYTES ? Optional.of(new DataKey(key).check()) : Optional.empty();
    } catch (IllegalArgumentException notBase64) {
      return Optional.empty();
    }
  }

  /** Shows possession of a key without revealing it. Unlike the key's id, it is stored nowhere. */
  public static String proof(String line) {
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-256")
                  .digest(("ashlar-key-copy " + line).getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
