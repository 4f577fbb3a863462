package io.ashlar.model;

import java.util.Locale;
import java.util.Optional;

/** The names of disk classes. A node has one pool for each class, named after it. */
public final class DiskClass {
  /** The class of every disk and volume that names none, and of all from earlier releases. */
  public static final String DEFAULT = "default";

  public static final String EXPECTED = "a disk class: up to 63 letters, digits and inner hyphens";

  private DiskClass() {}

  /** The stored spelling; empty if the text is no class name. */
  public static Optional<String> canonical(String text) {
    return Optional.of(text.strip().toLowerCase(Locale.ROOT))
        .filter(it -> it.matches("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?"));
  }

  /**
   * @throws IllegalArgumentException if the text is no class name
   */
  public static String parse(String text) {
    return canonical(text)
        .orElseThrow(
            () -> new IllegalArgumentException("'%s' is not %s".formatted(text, EXPECTED)));
  }

  /** For the fields that earlier releases leave empty. */
  public static String orDefault(String name) {
    return name.isEmpty() ? DEFAULT : name;
  }

  /** Follows "pool" or "disk" in a message; empty for the default class. */
  public static String qualifier(String name) {
    return name.equals(DEFAULT) ? "" : " of class " + name;
  }
}
