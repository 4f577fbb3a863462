package io.ashlar.controller.api;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Locale;

/** A problem and its remedy; status.yaml describes the fields. */
record Finding(
    Severity severity,
    String code,
    String message,
    String remedy,
    String command,
    List<Subject> volumes,
    int volumeCount) {
  /** Most severe first. */
  enum Severity {
    CRITICAL,
    WARNING,
    INFO;

    @JsonValue
    String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * @param name the claim, if the volume has one
   */
  record Subject(String id, String name) {}

  Finding(Severity severity, String code, String message, String remedy, String command) {
    this(severity, code, message, remedy, command, List.of(), 0);
  }
}
