package io.ashlar.node;

import io.ashlar.control.v1.HeartbeatReply;
import io.ashlar.control.v1.HeartbeatRequest;
import io.ashlar.env.Clock;
import io.ashlar.model.Version;
import io.ashlar.model.VolumeId;
import io.ashlar.node.agent.HeartbeatListener;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Tells the controllers in each heartbeat how far this node's coordinators have flushed, so that
 * they can tell a power loss from a restored image (I40). Thread-safe.
 */
final class FlushReporter implements HeartbeatListener {
  /** A coordinator that is gone is reported this much longer, for a controller that was away. */
  private static final long LINGER_NANOS = Duration.ofMinutes(1).toNanos();

  private record Sample(long version, long atNanos) {}

  private final Clock clock;
  private final Map<VolumeId, Sample> samples = new ConcurrentHashMap<>();

  FlushReporter(Clock clock) {
    this.clock = clock;
  }

  void sample(VolumeId volume, long flushedVersion) {
    if (flushedVersion != Version.NONE) {
      samples.put(volume, new Sample(flushedVersion, clock.nanos()));
    }
  }

  @Override
  public Consumer<HeartbeatReply> sending(HeartbeatRequest.Builder request) {
    long now = clock.nanos();
    samples.forEach((volume, sample) -> request.putFlushed(volume.value(), sample.version));
    return _ -> samples.values().removeIf(sample -> now - sample.atNanos > LINGER_NANOS);
  }
}
