package io.ashlar.node.backup;

import io.ashlar.backup.BackupException;
import io.ashlar.backup.Manifest;
import io.ashlar.backup.Meter;
import io.ashlar.control.v1.JobStatus;
import io.ashlar.control.v1.JobStatus.State;
import io.ashlar.control.v1.TargetAccess;
import io.ashlar.keys.KeyException;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One cancellable unit of the data mover's work, and its outcome. Thread-safe. */
final class Job implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(Job.class);

  private final String id;
  private final Meter meter;
  private final JobCredentials credentials;

  /** Null once the job has ended, because it holds the target's credentials. */
  private Supplier<Outcome> work;

  private final JobStatus.Builder status = JobStatus.newBuilder().setState(State.RUNNING);
  private Thread thread;
  private long polledNanos = System.nanoTime();

  /**
   * @param manifest of a backup or restore
   * @param damaged why backups of the volume cannot be restored, by their ids
   */
  record Outcome(
      State state, String message, Optional<Manifest> manifest, Map<String, String> damaged) {
    static Outcome done(Optional<Manifest> manifest, Map<String, String> damaged) {
      return new Outcome(State.DONE, "", manifest, damaged);
    }
  }

  Job(String id, Meter meter, JobCredentials credentials, Supplier<Outcome> work) {
    this.credentials = credentials;
    this.id = id;
    this.meter = meter;
    this.work = work;
  }

  @Override
  public void run() {
    Optional<Supplier<Outcome>> started = begin();
    if (started.isEmpty()) {
      return;
    }
    try {
      finish(started.get().get());
    } catch (BackupException failed) {
      fail(
          switch (failed.kind()) {
            case TRANSIENT -> State.INTERRUPTED;
            case PERMANENT -> State.FAILED;
            case DAMAGED -> State.DAMAGED;
          },
          failed.getMessage());
    } catch (KeyException failed) {
      fail(
          failed.kind() == KeyException.Kind.UNREACHABLE ? State.INTERRUPTED : State.FAILED,
          failed.getMessage());
    } catch (StatusRuntimeException fromController) {
      fail(State.INTERRUPTED, fromController.getMessage());
    } catch (RuntimeException | Error unexpected) {
      // A failed backup must neither look alive nor take the node's volumes down.
      LOG.error("event=job_crashed job={}", id, unexpected);
      fail(State.FAILED, unexpected.toString());
    }
  }

  private synchronized Optional<Supplier<Outcome>> begin() {
    if (status.getState() == State.RUNNING) {
      thread = Thread.currentThread();
    }
    return Optional.ofNullable(work);
  }

  private void fail(State state, String message) {
    finish(new Outcome(state, message, Optional.empty(), Map.of()));
  }

  private synchronized void finish(Outcome outcome) {
    thread = null;
    work = null;
    credentials.forget();
    status
        .setState(outcome.state())
        .setMessage(outcome.message())
        .setManifest(outcome.manifest().map(Manifest::toJson).orElse(""))
        .putAllDamaged(outcome.damaged());
    LOG.info(
        "event=job_ended job={} state={} bytes={} reason=\"{}\"",
        id,
        outcome.state(),
        meter.doneBytes(),
        outcome.message());
  }

  synchronized JobStatus poll() {
    polledNanos = System.nanoTime();
    String location = credentials.wantedFor();
    return status
        .setDoneBytes(meter.doneBytes())
        .setTotalBytes(meter.totalBytes())
        .setNextSection(meter.nextSection())
        .setWantsCredentials(!location.isEmpty())
        .setLocation(location)
        .build();
  }

  void renew(TargetAccess target) {
    credentials.renew(target);
  }

  synchronized Duration unpolledFor() {
    return Duration.ofNanos(System.nanoTime() - polledNanos);
  }

  synchronized void cancel() {
    if (thread != null) {
      thread.interrupt();
    } else if (status.getState() == State.RUNNING) {
      fail(State.INTERRUPTED, "the job was cancelled");
    }
  }
}
