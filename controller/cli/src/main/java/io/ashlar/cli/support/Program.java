package io.ashlar.cli.support;

import java.util.Objects;
import java.util.regex.Pattern;

/** The name and version of this program. */
public final class Program {
  /** Not the daemons, which run on their own machines. */
  private static final Pattern COMMAND =
      Pattern.compile(
          "(?<=['`]|[$] |[a-z]: )ashlar(?= (?!node[^ ]|node"
              + " -|controller|device-holder|nfs-gateway)[a-z])");

  private Program() {}

  /** What the user typed to run it. */
  public static String name() {
    return System.getenv("ASHLAR_KUBECTL_PLUGIN") == null ? "ashlar" : "kubectl ashlar";
  }

  public static String version() {
    return "ashlar "
        + Objects.requireNonNullElse(Program.class.getPackage().getImplementationVersion(), "dev");
  }

  /** Rewrites the commands that a message quotes, so that they can be pasted. */
  public static String asTyped(String text) {
    return asTyped(text, name());
  }

  static String asTyped(String text, String program) {
    return COMMAND.matcher(text).replaceAll(program);
  }
}
