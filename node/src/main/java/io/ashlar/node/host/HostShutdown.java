package io.ashlar.node.host;

import io.ashlar.control.v1.HeartbeatReply;
import io.ashlar.control.v1.HeartbeatRequest;
import io.ashlar.env.Clock;
import io.ashlar.node.agent.HeartbeatListener;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells whether the host is shutting down, which a SIGTERM alone does not. It asks systemd and
 * logind. Without systemd, as on Talos, it relies on the kubelet's report to Kubernetes, which the
 * controllers pass on.
 */
public final class HostShutdown implements HeartbeatListener {
  private static final Logger LOG = LoggerFactory.getLogger(HostShutdown.class);
  private static final long TIMEOUT_SECONDS = 10;

  /** The controllers may stop first, but a shutdown can also be cancelled. */
  private static final Duration REPORT_LIFETIME = Duration.ofMinutes(2);

  static final DbusProperty SYSTEM_STATE =
      new DbusProperty(
          "", "/org/freedesktop/systemd1", "org.freedesktop.systemd1.Manager", "SystemState");

  /** The kubelet stops pods while it delays the shutdown, and systemd is still running then. */
  static final DbusProperty PREPARING =
      new DbusProperty(
          "org.freedesktop.login1",
          "/org/freedesktop/login1",
          "org.freedesktop.login1.Manager",
          "PreparingForShutdown");

  private final Path run;
  private final String bootId;
  private final Clock clock;
  private final Set<Path> timedOut = ConcurrentHashMap.newKeySet();
  private volatile OptionalLong reportedAtNanos = OptionalLong.empty();

  /**
   * @param run the host's /run
   */
  public HostShutdown(Path run, String bootId, Clock clock) {
    this.run = run;
    this.bootId = bootId;
    this.clock = clock;
  }

  /** The boot ID rules out a report that a controller has cached since before the reboot. */
  @Override
  public Consumer<HeartbeatReply> sending(HeartbeatRequest.Builder request) {
    return reply ->
        reportedAtNanos =
            reply.getStoppingBootId().equals(bootId)
                ? OptionalLong.of(clock.nanos())
                : OptionalLong.empty();
  }

  /** False without evidence: a wrong yes would fail the I/O of running pods. */
  public boolean isUnderWay() {
    return isStopping() || isPreparing();
  }

  /** Whether a shutdown waits for an inhibitor, such as the kubelet, which therefore still runs. */
  public boolean isDelayed() {
    return isPreparing() && !isStopping();
  }

  private boolean isStopping() {
    return read(SYSTEM_STATE, run.resolve("systemd/private")).endsWith("\0stopping\0");
  }

  private boolean isPreparing() {
    // The test of sd_booted(3). Talos has the bus socket, but serves only the kubelet on it.
    if (Files.isDirectory(run.resolve("systemd/system"))) {
      return read(PREPARING, run.resolve("dbus/system_bus_socket")).equals("\1b\0\0\1\0\0\0");
    }
    OptionalLong reported = reportedAtNanos;
    return reported.isPresent() && clock.nanos() - reported.getAsLong() < REPORT_LIFETIME.toNanos();
  }

  private String read(DbusProperty property, Path socket) {
    if (!Files.exists(socket) || timedOut.contains(socket)) {
      return "";
    }
    FutureTask<String> query = new FutureTask<>(() -> property.read(socket));
    Thread.ofPlatform().name("systemd-query").daemon().start(query);
    try {
      return query.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException failed) {
      if (failed instanceof TimeoutException) {
        timedOut.add(socket);
      }
      LOG.warn("event=system_state_unknown socket={} reason=\"{}\"", socket, failed.toString());
      return "";
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return "";
    } finally {
      query.cancel(true);
    }
  }
}
