package io.ashlar.cli.support;

import java.util.Objects;

/** The name and version of this program. */
public final class Program {
  private Program() {}

  /** What the user typed to run it. */
  public static String name() {
    return System.getenv("ASHLAR_KUBECTL_PLUGIN") == null ? "ashlar" : "kubectl ashlar";
  }

  public static String version() {
    return "ashlar "
        + Objects.requireNonNullElse(Program.class.getPackage().getImplementationVersion(), "dev");
  }
}
