package io.ashlar.node.agent;

import io.ashlar.control.v1.LockoutReply;
import io.ashlar.control.v1.LockoutReport;
import io.ashlar.control.v1.LockoutsGrpc;
import io.ashlar.guard.RareLog;
import io.ashlar.progress.DependencyProblem;
import io.ashlar.tls.Pem;
import io.ashlar.tls.Tls;
import io.ashlar.tls.TlsIdentity;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows the controllers this node's clock and certificate, when it cannot authenticate. Blocks. */
record LockoutReporter(
    Enrolment.Options options, BiFunction<String, Tls, ManagedChannel> channels) {
  private static final Logger LOG = LoggerFactory.getLogger(LockoutReporter.class);
  private static final RareLog RARE = new RareLog(LOG);
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  void report(TlsIdentity identity) {
    for (String address : options.controllers()) {
      ManagedChannel channel = channels.apply(address, Tls.unauthenticated(identity.authorities()));
      try {
        LockoutReply reply =
            LockoutsGrpc.newBlockingStub(channel)
                .withDeadlineAfter(TIMEOUT)
                .report(
                    LockoutReport.newBuilder()
                        .setNodeId(options.node().value())
                        .setClockMillis(System.currentTimeMillis())
                        .setCertificate(Pem.of(identity.chain().stream().limit(1).toList()))
                        .build());
        Instant theirs = Instant.ofEpochMilli(reply.getClockMillis());
        if (DependencyProblem.Kind.isSkewed(theirs, Instant.now())) {
          RARE.warn(
              "clock",
              "event=clock_skew node_clock={} controller_clock={}: set the wrong clock",
              Instant.now(),
              theirs);
        }
      } catch (StatusRuntimeException failed) {
        LOG.debug(
            "event=lockout_not_reported address={} reason=\"{}\"", address, failed.getMessage());
      } finally {
        channel.shutdownNow();
      }
    }
  }
}
