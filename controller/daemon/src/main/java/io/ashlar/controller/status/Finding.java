package io.ashlar.controller.status;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** A problem and its remedy; status.yaml describes the fields. */
@JsonPropertyOrder({"severity", "code"})
public record Finding(
    Severity severity,
    @JsonIgnore FindingCode kind,
    String message,
    String remedy,
    String command,
    List<Subject> volumes,
    int volumeCount,
    List<Action> actions) {
  private static final int LISTED_MAX = 20;

  /** Most severe first. */
  public enum Severity {
    CRITICAL,
    WARNING,
    INFO;

    @JsonValue
    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * @param name the claim, if the volume has one
   */
  public record Subject(String id, String name) {}

  Finding(Severity severity, FindingCode kind, String message, String remedy, String command) {
    this(severity, kind, message, remedy, command, List.of(), 0);
  }

  public Finding(
      Severity severity,
      FindingCode kind,
      String message,
      String remedy,
      String command,
      List<Subject> volumes,
      int volumeCount) {
    this(severity, kind, message, remedy, command, volumes, volumeCount, List.of());
  }

  Finding(Severity severity, FindingCode kind, String message, String remedy, Action action) {
    this(severity, kind, message, remedy, action.command(), List.of(), 0, List.of(action));
  }

  Finding withCommand(String next) {
    return new Finding(severity, kind, message, remedy, next, volumes, volumeCount, actions);
  }

  Finding offering(Action action) {
    return offering(List.of(action));
  }

  Finding offering(List<Action> more) {
    return new Finding(
        severity,
        kind,
        message,
        remedy,
        command,
        volumes,
        volumeCount,
        Stream.concat(actions.stream(), more.stream()).toList());
  }

  @JsonProperty
  public String code() {
    return kind.text();
  }

  /** With only the first volumes listed; {@code volumeCount} still counts all. */
  public Finding abbreviated() {
    return new Finding(
        severity,
        kind,
        message,
        remedy,
        command,
        volumes.stream().limit(LISTED_MAX).toList(),
        volumeCount,
        actions);
  }
}
