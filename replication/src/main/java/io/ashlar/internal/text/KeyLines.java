package io.ashlar.internal.text;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;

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
