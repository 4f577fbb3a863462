package io.ashlar.model;

/**
 * Cluster feature levels. A record field, wire message or disk format is written only once the
 * level that introduced it is in force, which requires that every daemon supports it.
 */
public final class FeatureLevel {
  /** The level of the first release, which does not report one. */
  public static final int FIRST = 1;

  /** The highest level that this build supports. */
  public static final int SUPPORTED = 9;

  private FeatureLevel() {}

  /** The level that a protobuf {@code uint32} stands for; an unset field is {@link #FIRST}. */
  public static int ofWire(int level) {
    return Math.clamp(Integer.toUnsignedLong(level), FIRST, Integer.MAX_VALUE);
  }
}
