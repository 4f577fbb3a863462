package io.ashlar.node.frontend.fuse;

import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What is kept with the descriptors of a device, as text {@code contract=N[ drained]}: a later
 * process must know what an earlier one agreed with the kernel.
 *
 * @param drained every request that was read has its reply. Only set on kernels that cannot resend,
 *     so it does no harm that releases up to 0.4.0 refuse such a device
 */
record FuseMetadata(int contract, boolean drained) {
  private static final Pattern FORMAT = Pattern.compile("contract=([0-9]{1,6})( drained)?");

  byte[] encode() {
    return ("contract=" + contract + (drained ? " drained" : "")).getBytes(StandardCharsets.UTF_8);
  }

  /** Contract 0, which nobody serves, for anything that we do not understand. */
  static FuseMetadata decode(byte[] bytes) {
    Matcher match = FORMAT.matcher(new String(bytes, StandardCharsets.UTF_8));
    return match.matches()
        ? new FuseMetadata(Integer.parseInt(match.group(1)), match.group(2) != null)
        : new FuseMetadata(0, false);
  }
}
