package io.ashlar.node.backup;

import io.ashlar.control.v1.JobSpec;
import io.ashlar.control.v1.JobStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** The queues of the data mover. They bound its memory, and start their threads on first use. */
final class Jobs implements AutoCloseable {
  /** Outlasts a controller failover. */
  private static final Duration LEASE = Duration.ofMinutes(5);

  private final Map<String, Job> jobs = new ConcurrentHashMap<>();

  // Separate, so that a restore never waits for backups.
  private final ExecutorService backups = Executors.newFixedThreadPool(2, threads("backup"));
  private final ExecutorService restores = Executors.newFixedThreadPool(2, threads("restore"));
  private final ExecutorService deletions = Executors.newSingleThreadExecutor(threads("prune"));
  private final ExecutorService checks = Executors.newSingleThreadExecutor(threads("check"));
  private final ExecutorService imports = Executors.newCachedThreadPool(threads("import"));

  private static ThreadFactory threads(String name) {
    return Thread.ofPlatform().name(name).daemon().factory();
  }

  void startUnlessKnown(JobSpec spec, Job job) {
    ExecutorService queue =
        switch (spec.getWorkCase()) {
          case BACKUP, VERIFY -> backups;
          case RESTORE -> restores;
          case CHECK_FILE_SYSTEM -> checks;
          case DELETE -> deletions;
          case IMPORT_IMAGE, ROLL_BACK -> imports;
          case WORK_NOT_SET -> throw new IllegalArgumentException("unknown kind of job");
        };
    if (jobs.putIfAbsent(spec.getId(), job) == null) {
      queue.execute(job);
      expire(spec.getId(), job);
    }
  }

  private void expire(String id, Job job) {
    Duration left = LEASE.minus(job.unpolledFor());
    if (left.isPositive()) {
      CompletableFuture.delayedExecutor(left.toNanos(), TimeUnit.NANOSECONDS)
          .execute(() -> expire(id, job));
    } else {
      job.cancel();
      jobs.remove(id, job);
    }
  }

  JobStatus poll(String id) {
    return Optional.ofNullable(jobs.get(id)).map(Job::poll).orElse(JobStatus.getDefaultInstance());
  }

  void cancel(String id) {
    Optional.ofNullable(jobs.get(id)).ifPresent(Job::cancel);
  }

  @Override
  public void close() {
    List.of(backups, restores, deletions, checks, imports).forEach(ExecutorService::shutdownNow);
  }
}
