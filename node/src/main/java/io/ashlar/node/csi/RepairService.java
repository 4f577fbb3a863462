package io.ashlar.node.csi;

import com.google.common.base.Ascii;
import io.ashlar.control.v1.FileSystemRepairsGrpc;
import io.ashlar.control.v1.RepairOutput;
import io.ashlar.control.v1.RepairOutputRequest;
import io.ashlar.control.v1.RepairReply;
import io.ashlar.control.v1.RepairReply.State;
import io.ashlar.control.v1.RepairRequest;
import io.ashlar.model.VolumeId;
import io.ashlar.node.loop.FailureLatch.Trigger;
import io.ashlar.node.mount.FileSystemKind;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs file systems for the controller. A repair runs in the queue of the volume's CSI
 * operations, so the kubelet's retries wait from before its snapshot until its end.
 */
final class RepairService extends FileSystemRepairsGrpc.FileSystemRepairsImplBase {

  private static final Logger log = LoggerFactory.getLogger(RepairService.class);

  /** Outlasts a change of the leading controller. */
  private static final Duration POLL_TIMEOUT = Duration.ofMinutes(1);

  private static final int ENDED_MAX = 32;
  private static final int OUTPUT_CHARS_MAX = 256 << 10;

  private static final class Job {
    final long id;
    final CountDownLatch proceed = new CountDownLatch(1);
    final StringBuilder output = new StringBuilder();
    volatile RepairReply reply = RepairReply.getDefaultInstance();
    volatile long polledNanos = System.nanoTime();
    volatile boolean superseded;
    volatile boolean ended;

    Job(long id) {
      this.id = id;
    }

    void enter(State state) {
      reply = RepairReply.newBuilder().setState(state).build();
    }

    synchronized void print(String text) {
      output.append(text, 0, Math.min(text.length(), OUTPUT_CHARS_MAX - output.length()));
    }

    synchronized String printed() {
      return output.toString();
    }
  }

  private final Staging staging;
  private final VolumeTasks tasks;
  private final MountFailures failures;
  private final SequencedMap<VolumeId, Job> jobs = new LinkedHashMap<>();

  RepairService(Staging staging, VolumeTasks tasks, MountFailures failures) {
    this.staging = staging;
    this.tasks = tasks;
    this.failures = failures;
  }

  @Override
  public void advance(RepairRequest request, StreamObserver<RepairReply> observer) {
    Job job = jobOf(Requests.existing(request.getVolumeId()), request);
    job.polledNanos = System.nanoTime();
    if (request.getProceed()) {
      job.proceed.countDown();
    }
    observer.onNext(job.reply);
    observer.onCompleted();
  }

  private synchronized Job jobOf(VolumeId volume, RepairRequest request) {
    Job known = jobs.get(volume);
    if (known != null && known.id == request.getId()) {
      return known;
    }
    if (known != null && known.id > request.getId()) {
      throw Status.FAILED_PRECONDITION
          .withDescription("a later repair has begun")
          .asRuntimeException();
    }
    Job job = new Job(request.getId());
    var _ = tasks.enqueue(volume.value(), job, () -> run(volume, request, job));
    if (known != null) {
      known.superseded = true;
    }
    jobs.putLast(volume, job);
    List<Job> ended = jobs.values().stream().filter(it -> it.ended).toList();
    if (ended.size() > ENDED_MAX) {
      jobs.values().remove(ended.getFirst());
    }
    return job;
  }

  private RepairReply run(VolumeId volume, RepairRequest request, Job job) {
    try {
      job.enter(repair(volume, request, job));
    } catch (IOException | RuntimeException failed) {
      String reason = Ascii.truncate(String.valueOf(failed.getMessage()), 500, "...");
      job.reply = RepairReply.newBuilder().setState(State.FAILED).setFailure(reason).build();
    }
    job.ended = true;
    log.info(
        "event=file_system_repair volume={} dryRun={} result={}",
        volume,
        request.getDryRun(),
        job.reply.getState());
    return job.reply;
  }

  private State repair(VolumeId volume, RepairRequest request, Job job) throws IOException {
    FileSystemKind kind =
        FileSystemKind.named(request.getFsType())
            .orElseThrow(() ->
                new IOException("no tool repairs a file system of type " + request.getFsType()));
    Map<String, String> secrets =
        request.getSecretsCount() > 0 ? request.getSecretsMap() : failures.secrets(volume);
    State state =
        staging.whileUnmounted(
            volume,
            kind,
            secrets,
            request.getDryRun(),
            device -> {
              awaitSnapshot(job);
              return runTools(volume, kind, device, request, job);
            });
    if (!request.getDryRun() && state != State.CORRUPT) {
      failures.resolved(volume);
    }
    return state;
  }

  private State runTools(
      VolumeId volume, FileSystemKind kind, Path device, RepairRequest request, Job job)
      throws IOException {
    RepairTools tools = staging.repairTools(volume, device, job::print);
    Trigger trigger = request.getLossAcknowledged() ? Trigger.WRITES : Trigger.READS_AND_WRITES;
    if (request.getDryRun()) {
      return tools.guard().run(trigger, () -> tools.check(kind, device));
    }
    // Only a daemon that has restarted gets a first request with the snapshot already taken.
    boolean resumed = request.getProceed();
    if (resumed) {
      job.print(
          "The node daemon has restarted during this repair. What the tool corrected or discarded"
              + " before is not listed.\n");
    }
    State state = tools.guard().run(trigger, () -> tools.repair(volume, kind, device));
    return resumed && state == State.CLEAN ? State.REPAIRED : state;
  }

  private static void awaitSnapshot(Job job) throws IOException {
    job.enter(State.READY);
    try {
      while (!job.proceed.await(1, TimeUnit.SECONDS)) {
        if (job.superseded || System.nanoTime() - job.polledNanos > POLL_TIMEOUT.toNanos()) {
          throw new IOException("no controller has confirmed the snapshot");
        }
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the node daemon is stopping");
    }
    job.enter(State.RUNNING);
  }

  @Override
  public synchronized void getOutput(
      RepairOutputRequest request, StreamObserver<RepairOutput> observer) {
    Job job = jobs.get(Requests.existing(request.getVolumeId()));
    String text = job != null && job.id == request.getId() ? job.printed() : "";
    observer.onNext(RepairOutput.newBuilder().setText(text).build());
    observer.onCompleted();
  }
}
