package io.ashlar.controller.platform.orchestrator;

import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs what an operator should know, and forwards it to the orchestrator. Never blocks. */
public final class Events {
  private static final Logger log = LoggerFactory.getLogger(Events.class);

  /** Normal events are logged at WARN too, so that a filtered log shows how a warning ended. */
  public enum Severity {
    NORMAL,
    WARNING,
    ERROR
  }

  /** One event; {@code reason} is a CamelCase word. */
  public record Notice(Severity severity, String reason, String message) {}

  /** Where events go besides the log. */
  public interface Sink {
    void volume(VolumeId volume, Notice notice);

    void node(NodeId node, Notice notice);

    /** About a volume that no longer has a claim. */
    default void formerVolume(VolumeId volume, String name, Notice notice) {
      volume(volume, notice);
    }
  }

  private final Optional<Sink> sink;

  public Events(Optional<Sink> sink) {
    this.sink = sink;
  }

  public void volume(VolumeId volume, Notice notice) {
    log("volume=" + volume, notice);
    sink.ifPresent(it -> it.volume(volume, notice));
  }

  public void formerVolume(VolumeId volume, String name, Notice notice) {
    log("volume=" + volume, notice);
    sink.ifPresent(it -> it.formerVolume(volume, name, notice));
  }

  public void node(NodeId node, Notice notice) {
    log("node=" + node, notice);
    sink.ifPresent(it -> it.node(node, notice));
  }

  public static Notice normal(String reason, String format, Object... arguments) {
    return new Notice(Severity.NORMAL, reason, format.formatted(arguments));
  }

  public static Notice warning(String reason, String format, Object... arguments) {
    return new Notice(Severity.WARNING, reason, format.formatted(arguments));
  }

  private static void log(String subject, Notice notice) {
    (notice.severity() == Severity.ERROR ? log.atError() : log.atWarn())
        .log("event={} {} message=\"{}\"", notice.reason(), subject, notice.message());
  }
}
