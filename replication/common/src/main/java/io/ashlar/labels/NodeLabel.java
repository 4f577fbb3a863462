package io.ashlar.labels;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** A node's name as the value of its topology label. Nodes and controllers must agree on it. */
public final class NodeLabel {
  /** The limit of Kubernetes label values and CSI topology segments. */
  private static final int LENGTH_MAX = 63;

  private static final int HASH_BYTES = 6;

  private NodeLabel() {}

  /** A name that is too long is cut, and ends in a hash of the whole name. */
  public static String of(String node) {
    if (node.length() <= LENGTH_MAX) {
      return node;
    }
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256").digest(node.getBytes(StandardCharsets.UTF_8));
      String suffix = "-" + HexFormat.of().formatHex(hash, 0, HASH_BYTES);
      return node.substring(0, LENGTH_MAX - suffix.length()) + suffix;
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every JDK has SHA-256", impossible);
    }
  }
}
