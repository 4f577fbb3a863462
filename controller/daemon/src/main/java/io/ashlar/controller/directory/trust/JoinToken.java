package io.ashlar.controller.directory.trust;

import io.ashlar.controller.directory.SignedNames;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A join token: {@code NODE:EXPIRY.STAMP.SIGNATURE}, or {@code NODE:SIGNATURE} as up to 0.2.0 if
 * both numbers are 0. Pure.
 *
 * @param expires in seconds since 1970; 0 for never
 * @param stamp the time of the node's last revocation, which the next one invalidates
 */
record JoinToken(String node, long expires, long stamp) {
  private static final Pattern FORM =
      Pattern.compile("([^:]+):(?:([0-9]{1,15})\\.([0-9]{1,15})\\.)?[-\\w]+");

  String signedWith(SignedNames secret) {
    String terms = expires + "." + stamp;
    return expires == 0 && stamp == 0
        ? node + ":" + secret.signature(node)
        : node + ":" + terms + "." + secret.signature(node + ":" + terms);
  }

  /** Empty unless the signature is right. */
  static Optional<JoinToken> verify(String text, SignedNames secret) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    JoinToken claimed =
        new JoinToken(parts.group(1), number(parts.group(2)), number(parts.group(3)));
    return Optional.of(claimed)
        .filter(it ->
            MessageDigest.isEqual(
                it.signedWith(secret).getBytes(StandardCharsets.UTF_8),
                text.getBytes(StandardCharsets.UTF_8)));
  }

  private static long number(String digits) {
    return digits == null ? 0 : Long.parseLong(digits);
  }
}
