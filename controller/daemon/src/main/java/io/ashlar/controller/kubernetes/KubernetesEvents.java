package io.ashlar.controller.kubernetes;

import io.ashlar.controller.platform.orchestrator.Events;
import io.ashlar.controller.platform.orchestrator.Events.Notice;
import io.ashlar.guard.ThreadFailures;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes events on claims and nodes from a thread of its own. An event waits for a while if the API
 * is down or the volume has no PersistentVolume yet; after that it is only in the log.
 */
final class KubernetesEvents implements Events.Sink, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(KubernetesEvents.class);
  private static final int QUEUE_MAX = 10_000;
  private static final Duration RETENTION = Duration.ofMinutes(2);
  private static final int MESSAGE_LENGTH_MAX = 1024;

  private final KubernetesClient client;
  private final Bindings bindings;
  private final Queue<Pending> queue = new LinkedBlockingQueue<>(QUEUE_MAX);
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().name("events").factory());

  /**
   * @param subject finds the object among the claims by volume; null if it is not known yet
   */
  private record Pending(
      Function<Map<VolumeId, ObjectReference>, ObjectReference> subject,
      Notice notice,
      Instant at) {}

  KubernetesEvents(KubernetesClient client, Bindings bindings) {
    this.client = client;
    this.bindings = bindings;
    var _ =
        timer.scheduleWithFixedDelay(
            ThreadFailures.repeatable(this::flush), 1, 1, TimeUnit.SECONDS);
  }

  @Override
  public void volume(VolumeId volume, Notice notice) {
    queue.offer(new Pending(claims -> claims.get(volume), notice, Instant.now()));
  }

  /** The claim's namespace may be gone too, so the event is on its former PersistentVolume. */
  @Override
  public void formerVolume(VolumeId volume, String name, Notice notice) {
    ObjectReference subject =
        new ObjectReferenceBuilder()
            .withApiVersion("v1")
            .withKind("PersistentVolume")
            .withName(name)
            .build();
    queue.offer(new Pending(_ -> subject, notice, Instant.now()));
  }

  @Override
  public void node(NodeId node, Notice notice) {
    // Like the kubelet's: "kubectl describe node" finds events whose uid is the node's name.
    ObjectReference subject =
        new ObjectReferenceBuilder()
            .withApiVersion("v1")
            .withKind("Node")
            .withName(node.value())
            .withUid(node.value())
            .build();
    queue.offer(new Pending(_ -> subject, notice, Instant.now()));
  }

  private void flush() {
    Instant cutoff = Instant.now().minus(RETENTION);
    queue.removeIf(pending -> pending.at().isBefore(cutoff));
    if (queue.isEmpty()) {
      return;
    }
    Map<VolumeId, ObjectReference> claims = bindings.claims();
    for (Iterator<Pending> each = queue.iterator(); each.hasNext(); ) {
      Pending pending = each.next();
      ObjectReference subject = pending.subject().apply(claims);
      if (subject != null) {
        if (!send(event(subject, pending.notice(), pending.at()))) {
          return;
        }
        each.remove();
      }
    }
  }

  /** False if it is worth retrying. */
  private boolean send(Event event) {
    try {
      client.v1().events().inNamespace(event.getMetadata().getNamespace()).resource(event).create();
      return true;
    } catch (KubernetesClientException failed) {
      log.debug("event not written reason={} error={}", event.getReason(), failed.getMessage());
      return failed.getCode() / 100 == 4 && failed.getCode() != 429;
    }
  }

  static Event event(ObjectReference subject, Notice notice, Instant at) {
    String time = at.truncatedTo(ChronoUnit.SECONDS).toString();
    return new EventBuilder()
        .withNewMetadata()
        .withGenerateName("ashlar-")
        .withNamespace(Objects.requireNonNullElse(subject.getNamespace(), "default"))
        .endMetadata()
        .withInvolvedObject(subject)
        .withType(notice.severity() == Events.Severity.NORMAL ? "Normal" : "Warning")
        .withReason(notice.reason())
        .withMessage(
            notice.message().substring(0, Math.min(notice.message().length(), MESSAGE_LENGTH_MAX)))
        .withNewSource("ashlar-controller", null)
        .withFirstTimestamp(time)
        .withLastTimestamp(time)
        .withCount(1)
        .build();
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
