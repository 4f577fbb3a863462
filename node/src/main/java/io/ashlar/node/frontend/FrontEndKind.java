package io.ashlar.node.frontend;

import static io.ashlar.model.Invariants.require;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The front-ends, in order of preference. */
public enum FrontEndKind {
  UBLK,
  NBD,
  FUSE,
  /** No kernel device. Never selected automatically. */
  SOCKET;

  /** Parses the value of --front-end; empty for "auto". */
  public static Optional<FrontEndKind> parseOverride(String text) {
    Optional<FrontEndKind> kind =
        Stream.of(values()).filter(each -> each.toString().equals(text)).findFirst();
    require(
        kind.isPresent() || text.equals("auto"),
        "Invalid --front-end '%s'. Use auto, ublk, nbd or fuse, or socket for no kernel device.",
        text);
    return kind;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
