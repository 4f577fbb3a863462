package io.ashlar.cli.command;

import java.util.LinkedHashMap;
import java.util.Map;

/** KEY=VALUE arguments as volume parameters. */
public final class VolumeParameters {
  private VolumeParameters() {}

  /** Adds the prefix {@code ashlar.io/} to keys that have none. */
  public static Map<String, String> qualified(Map<String, String> arguments) {
    Map<String, String> parameters = new LinkedHashMap<>();
    arguments.forEach(
        (key, value) -> parameters.put(key.contains("/") ? key : "ashlar.io/" + key, value));
    return parameters;
  }
}
