package io.ashlar.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * Names that certificates carry as their only DNS name (RFC 5280, 4.2.1.6): what a daemon is, not
 * where it is. They exist in no name service; whoever connects says which one it expects.
 */
public final class TlsNames {
  /** All controllers have this one. */
  public static final String CONTROLLER = "controller.ashlar.internal";

  private static final String NODES = ".node.ashlar.internal";

  /** Of nodes whose names DNS would not have, as with an underscore: nobody could check those. */
  private static final String HEX_NODES = ".hexnode.ashlar.internal";

  private static final String LABEL = "[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?";
  private static final Pattern DNS_NAME = Pattern.compile(LABEL + "(\\." + LABEL + ")*");

  private TlsNames() {}

  public static String node(String node) {
    if (DNS_NAME.matcher(node).matches()) {
      return node + NODES;
    }
    String hex = HexFormat.of().formatHex(node.getBytes(US_ASCII));
    return hex.replaceAll("(.{62})(?=.)", "$1.") + HEX_NODES; // a label has 63 characters at most
  }

  public static boolean isNode(String name) {
    return name.endsWith(NODES) || name.endsWith(HEX_NODES);
  }
}
