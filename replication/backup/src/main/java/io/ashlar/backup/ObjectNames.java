package io.ashlar.backup;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** Names of immutable objects: the id of the backup that wrote one, a dot, and its SHA-256. */
final class ObjectNames {
  private static final Pattern NAME = Pattern.compile(Manifest.ID + "\\.[0-9a-f]{64}");

  private ObjectNames() {}

  static String of(String backup, ByteBuffer content) {
    return backup + "." + HexFormat.of().formatHex(sha256(content));
  }

  static byte[] sha256(ByteBuffer content) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(content.duplicate());
      return digest.digest();
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every JDK has SHA-256", impossible);
    }
  }

  static boolean isValid(String name) {
    return NAME.matcher(name).matches();
  }

  static String writer(String name) {
    return name.split("\\.", 2)[0];
  }
}
