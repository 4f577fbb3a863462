package io.ashlar.node.frontend;

/**
 * How well a front-end works on this node.
 *
 * @param problem why it is unusable or limited; empty if it survives restarts and resizes online
 */
public record KernelSupport(Level level, String problem) {
  /** Best first. */
  public enum Level {
    FULL,
    NO_ONLINE_RESIZE,
    NO_RESTART,
    UNUSABLE
  }

  public static final KernelSupport FULL = new KernelSupport(Level.FULL, "");

  public static KernelSupport unusable(String problem) {
    return new KernelSupport(Level.UNUSABLE, problem);
  }
}
