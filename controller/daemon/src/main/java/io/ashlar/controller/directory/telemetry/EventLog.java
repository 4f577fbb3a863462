package io.ashlar.controller.directory.telemetry;

import com.google.common.base.Ascii;
import io.ashlar.control.v1.ClusterEvent;
import io.ashlar.controller.platform.Platform;
import io.ashlar.controller.platform.orchestrator.Events;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** This controller's most recent events, in memory. Thread-safe. */
public final class EventLog implements Events.Sink {
  private static final int CAPACITY = 1000;
  private static final int MESSAGE_LENGTH_MAX = 512;

  private final Deque<ClusterEvent> events = new ArrayDeque<>();
  private final Optional<Events.Sink> next;
  private final Platform platform;

  public EventLog(Optional<Events.Sink> next, Platform platform) {
    this.platform = platform;
    this.next = next;
  }

  @Override
  public void volume(VolumeId volume, Events.Notice notice) {
    add(ClusterEvent.newBuilder().setVolumeId(volume.value()), notice);
    next.ifPresent(it -> it.volume(volume, notice));
  }

  @Override
  public void formerVolume(VolumeId volume, String name, Events.Notice notice) {
    add(ClusterEvent.newBuilder().setVolumeId(volume.value()), notice);
    next.ifPresent(it -> it.formerVolume(volume, name, notice));
  }

  @Override
  public void node(NodeId node, Events.Notice notice) {
    add(ClusterEvent.newBuilder().setNodeId(node.value()), notice);
    next.ifPresent(it -> it.node(node, notice));
  }

  /** Records an event here only. */
  public synchronized void add(ClusterEvent.Builder subject, Events.Notice notice) {
    events.addFirst(
        subject
            .setEpochMillis(platform.epochMillis())
            .setSeverity(notice.severity().name().toLowerCase(Locale.ROOT))
            .setReason(notice.reason())
            .setMessage(Ascii.truncate(notice.message(), MESSAGE_LENGTH_MAX, "..."))
            .build());
    if (events.size() > CAPACITY) {
      events.removeLast();
    }
  }

  synchronized List<ClusterEvent> newestFirst() {
    return List.copyOf(events);
  }
}
