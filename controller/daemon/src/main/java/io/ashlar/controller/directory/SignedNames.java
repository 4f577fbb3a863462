package io.ashlar.controller.directory;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.model.NodeId;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Tokens that controllers hand out themselves: a node's name, and a code that only who has their
 * secret can make (HMAC-SHA256, RFC 2104). This is their first form; {@code ClusterTrust} adds
 * expiry and revocation. Thread-safe.
 */
public final class SignedNames implements NodeTokens {
  /** Of a secret, at least; as many as the code has (RFC 2104, 3). */
  public static final int SECRET_BYTES = 32;

  private static final String ALGORITHM = "HmacSHA256";
  private static final char SEPARATOR = ':'; // no node's name has it

  private final SecretKeySpec secret;

  /**
   * @param secret random, {@link #SECRET_BYTES} of it
   */
  public SignedNames(byte[] secret) {
    this.secret = new SecretKeySpec(secret, ALGORITHM);
  }

  @Override
  public Optional<String> tokenOf(NodeId node) {
    return Optional.of(token(node));
  }

  private String token(NodeId node) {
    return node.value() + SEPARATOR + signature(node.value());
  }

  /** In URL-safe Base64. */
  public String signature(String text) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(secret);
      byte[] code = mac.doFinal(text.getBytes(UTF_8));
      return Base64.getUrlEncoder().withoutPadding().encodeToString(code);
    } catch (GeneralSecurityException broken) {
      throw new IllegalStateException("every JDK has HMAC-SHA256", broken);
    }
  }

  @Override
  public Optional<NodeId> nodeOf(String token) {
    try {
      NodeId claimed = new NodeId(token.substring(0, Math.max(0, token.indexOf(SEPARATOR))));
      // Takes as long for a wrong code as for a right one.
      return MessageDigest.isEqual(token(claimed).getBytes(UTF_8), token.getBytes(UTF_8))
          ? Optional.of(claimed)
          : Optional.empty();
    } catch (IllegalArgumentException noName) {
      return Optional.empty();
    }
  }
}
