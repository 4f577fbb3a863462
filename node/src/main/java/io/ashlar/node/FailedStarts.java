package io.ashlar.node;

import io.ashlar.control.v1.FailedStart;
import io.ashlar.control.v1.NodesGrpc;
import io.ashlar.tls.Tls;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells every controller why the daemon exits, so that the status can show it. Best effort. */
final class FailedStarts {
  private static final Logger LOG = LoggerFactory.getLogger(FailedStarts.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private FailedStarts() {}

  /**
   * Blocks.
   *
   * @param given the configured addresses; their replies name the other controllers
   */
  static void report(FailedStart failure, List<String> given, Optional<Tls> tls) {
    Deque<String> pending = new ArrayDeque<>(given);
    Set<String> seen = new HashSet<>(given);
    while (!pending.isEmpty()) {
      String address = pending.remove();
      ManagedChannel channel = ControlPlaneSetup.channel(address, tls);
      try {
        NodesGrpc.newBlockingStub(channel)
            .withDeadlineAfter(TIMEOUT)
            .reportFailedStart(failure)
            .getControllersList()
            .stream()
            .filter(seen::add)
            .forEach(pending::add);
      } catch (StatusRuntimeException failed) {
        LOG.debug(
            "event=failure_not_reported address={} reason=\"{}\"", address, failed.getMessage());
      } finally {
        channel.shutdownNow();
      }
    }
  }
}
