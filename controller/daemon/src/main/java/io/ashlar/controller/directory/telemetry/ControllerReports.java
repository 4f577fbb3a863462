package io.ashlar.controller.directory.telemetry;

import com.google.common.base.Ascii;
import io.ashlar.control.HostPort;
import io.ashlar.control.v1.ClusterEvent;
import io.ashlar.control.v1.ControllerReport;
import io.ashlar.control.v1.ControllerReportRequest;
import io.ashlar.control.v1.ControllerReportsGrpc;
import io.ashlar.grpc.Channels;
import io.ashlar.tls.Tls;
import io.ashlar.tls.TlsNames;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges events and reconciler state between controllers, so that a standby responds as the
 * leader does. Thread-safe.
 */
public final class ControllerReports extends ControllerReportsGrpc.ControllerReportsImplBase
    implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ControllerReports.class);

  /** With the length limit, keeps a report below gRPC's message size limit. */
  private static final int PROBLEMS_MAX = 2000;

  private static final int PROBLEM_LENGTH_MAX = 512;

  private final EventLog events;
  private final Supplier<Map<String, String>> problems;
  private final Supplier<List<String>> peers;
  private final Optional<Tls> tls;
  private volatile LongSupplier trustGeneration = () -> 0;
  private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
  private final OnDemand<String, ControllerReport> reports = new OnDemand<>(this::query);

  /**
   * @param problems what this controller's reconcilers wait for, by record key
   * @param peers the control addresses of the other controllers
   */
  public ControllerReports(
      EventLog events,
      Supplier<Map<String, String>> problems,
      Supplier<List<String>> peers,
      Optional<Tls> tls) {
    this.events = events;
    this.problems = problems;
    this.peers = peers;
    this.tls = tls;
  }

  public EventLog localEvents() {
    return events;
  }

  @Override
  public void get(ControllerReportRequest request, StreamObserver<ControllerReport> observer) {
    ControllerReport.Builder report =
        ControllerReport.newBuilder()
            .addAllEvents(events.newestFirst())
            .setTrustGeneration(trustGeneration.getAsLong());
    problems.get().entrySet().stream()
        .limit(PROBLEMS_MAX)
        .forEach(it ->
            report.putProblems(
                it.getKey(), Ascii.truncate(it.getValue(), PROBLEM_LENGTH_MAX, "...")));
    observer.onNext(report.build());
    observer.onCompleted();
  }

  /** Of all controllers that respond, newest first. */
  public Stream<ClusterEvent> events() {
    return Stream.concat(
            events.newestFirst().stream(), fromPeers().flatMap(it -> it.getEventsList().stream()))
        .sorted(Comparator.comparingLong(ClusterEvent::getEpochMillis).reversed());
  }

  /** What another controller's reconcilers wait for, by record key. */
  public Map<String, String> peerProblems() {
    Map<String, String> all = new HashMap<>();
    fromPeers().forEach(report -> all.putAll(report.getProblemsMap()));
    return all;
  }

  /** Tells the other controllers which authorities this one uses. */
  public void reportTrust(LongSupplier generation) {
    trustGeneration = generation;
  }

  /** The addresses of the other controllers that do not confirm this generation of authorities. */
  public List<String> behind(long generation) {
    List<String> current = peers.get();
    Map<String, ControllerReport> known = reports.get(current);
    return current.stream()
        .filter(it -> !known.containsKey(it) || known.get(it).getTrustGeneration() < generation)
        .toList();
  }

  private Stream<ControllerReport> fromPeers() {
    List<String> current = peers.get();
    channels.forEach((address, channel) -> {
      if (!current.contains(address) && channels.remove(address, channel)) {
        channel.shutdownNow();
      }
    });
    return reports.get(current).values().stream();
  }

  private Optional<ControllerReport> query(String address) {
    HostPort peer = HostPort.parse(address);
    ManagedChannel channel =
        channels.computeIfAbsent(
            address, _ -> Channels.to(peer.host(), peer.port(), tls, TlsNames.CONTROLLER));
    Channels.connectAtOnce(channel);
    try {
      return Optional.of(
          ControllerReportsGrpc.newBlockingStub(channel)
              .withDeadlineAfter(OnDemand.TIMEOUT)
              .get(ControllerReportRequest.getDefaultInstance()));
    } catch (StatusRuntimeException failed) {
      log.debug("no report controller={} error={}", address, failed.getMessage());
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
  }
}
