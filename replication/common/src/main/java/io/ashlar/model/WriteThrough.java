package io.ashlar.model;

/** When writes are made durable before a flush asks for it. Only speed depends on it. */
public enum WriteThrough {
  /** While that saves more time than it costs. */
  AUTO,
  ALWAYS,
  NEVER;

  /** From the parameter's stored spelling; AUTO for any other text. */
  public static WriteThrough of(String text) {
    return switch (text) {
      case "true" -> ALWAYS;
      case "false" -> NEVER;
      default -> AUTO;
    };
  }
}
