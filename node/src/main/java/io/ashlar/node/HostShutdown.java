package io.ashlar.node;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the host whether it is shutting down, which a SIGTERM alone does not tell. */
final class HostShutdown {
  private static final Logger LOG = LoggerFactory.getLogger(HostShutdown.class);
  private static final long TIMEOUT_SECONDS = 10;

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

  private HostShutdown() {}

  /**
   * False unless systemd or logind says so: a wrong yes would fail the I/O of running pods.
   *
   * @param run the host's /run
   */
  static boolean isUnderWay(Path run) {
    return isStopping(run) || isPreparing(run);
  }

  /** Whether a shutdown waits for an inhibitor, such as the kubelet, which therefore still runs. */
  static boolean isDelayed(Path run) {
    return isPreparing(run) && !isStopping(run);
  }

  private static boolean isStopping(Path run) {
    return read(SYSTEM_STATE, run.resolve("systemd/private")).endsWith("\0stopping\0");
  }

  private static boolean isPreparing(Path run) {
    return read(PREPARING, run.resolve("dbus/system_bus_socket")).equals("\1b\0\0\1\0\0\0");
  }

  private static String read(DbusProperty property, Path socket) {
    if (!Files.exists(socket)) {
      return "";
    }
    FutureTask<String> query = new FutureTask<>(() -> property.read(socket));
    Thread.ofPlatform().name("systemd-query").daemon().start(query);
    try {
      return query.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException failed) {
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
