package io.ashlar.node.adoption;

import io.ashlar.control.v1.AdoptReply;
import io.ashlar.control.v1.AdoptRequest;
import io.ashlar.control.v1.DiskAdoptionGrpc;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs one adoption at a time, in the background: replaying a log can take longer than a call may.
 * Thread-safe.
 */
public final class AdoptionService extends DiskAdoptionGrpc.DiskAdoptionImplBase {
  private static final Duration WAIT = Duration.ofSeconds(1);

  /** A result that its caller has not fetched by then no longer describes the disks. */
  private static final Duration RESULT_LIFETIME = Duration.ofSeconds(10);

  private record Result(AdoptReply reply, long atNanos) {}

  private record Job(AdoptRequest request, FutureTask<Result> task) {}

  private final PoolAdopter adopter;
  private final DiskReporter reporter;
  private Optional<Job> current = Optional.empty();

  public AdoptionService(PoolAdopter adopter, DiskReporter reporter) {
    this.adopter = adopter;
    this.reporter = reporter;
  }

  @Override
  public void adopt(AdoptRequest request, StreamObserver<AdoptReply> observer) {
    var _ = PoolAdopter.wanted(request);
    observer.onNext(await(request).orElse(AdoptReply.getDefaultInstance()));
    observer.onCompleted();
  }

  private Optional<AdoptReply> await(AdoptRequest request) {
    Job job = join(request);
    try {
      Result result = job.task.get(WAIT.toMillis(), TimeUnit.MILLISECONDS);
      return Optional.of(result.reply)
          .filter(_ -> job.request.equals(request))
          .filter(_ -> end(job) && System.nanoTime() - result.atNanos < RESULT_LIFETIME.toNanos());
    } catch (TimeoutException running) {
      return Optional.empty();
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    } catch (ExecutionException broken) {
      var _ = end(job);
      throw new IllegalStateException(broken.getCause());
    }
  }

  private synchronized Job join(AdoptRequest request) {
    if (current.filter(it -> it.request.equals(request) || !it.task.isDone()).isEmpty()) {
      current = Optional.of(new Job(request, new FutureTask<>(() -> run(request))));
      Thread.ofPlatform().name("adoption").daemon().start(current.get().task);
    }
    return current.orElseThrow();
  }

  /** False if a later job has begun, which may have changed what this one found. */
  private synchronized boolean end(Job job) {
    boolean latest = current.equals(Optional.of(job));
    current = current.filter(_ -> !latest);
    return latest;
  }

  private Result run(AdoptRequest request) throws InterruptedException {
    AdoptReply reply = adopter.run(request);
    reporter.problem(request.getDisks(0).getId(), reply.getReason());
    return new Result(reply, System.nanoTime());
  }
}
