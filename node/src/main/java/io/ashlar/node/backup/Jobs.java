package io.ashlar.node.backup;

import io.ashlar.control.v1.JobSpec;
import io.ashlar.control.v1.JobStatus;
import io.ashlar.control.v1.TargetAccess;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** The queues of the data mover. They bound its memory. */
final class Jobs implements AutoCloseable {
  /** Outlasts a controller failover. */
  private static final Duration LEASE = Duration.ofMinutes(5);

  private final Map<String, Job> jobs = new ConcurrentHashMap<>();

  // Separate, so that a restore never waits for backups.
  private final JobQueue backups;
  private final JobQueue restores;
  private final JobQueue deletions;
  private final JobQueue checks = new JobQueue("check", 1, _ -> false);
  private final JobQueue imports = new JobQueue("import", Integer.MAX_VALUE, _ -> false);

  /**
   * @param stalled whether the target of this name hangs
   */
  Jobs(Predicate<String> stalled) {
    backups = new JobQueue("backup", 2, stalled);
    restores = new JobQueue("restore", 2, stalled);
    deletions = new JobQueue("prune", 1, stalled);
  }

  private List<JobQueue> queues() {
    return List.of(backups, restores, deletions, checks, imports);
  }

  void startUnlessKnown(JobSpec spec, Job job) {
    JobQueue queue =
        switch (spec.getWorkCase()) {
          case BACKUP, VERIFY -> backups;
          case RESTORE -> restores;
          case CHECK_FILE_SYSTEM, CHECK_BACKUP -> checks;
          case DELETE -> deletions;
          case IMPORT_IMAGE, ROLL_BACK -> imports;
          case WORK_NOT_SET -> throw new IllegalArgumentException("unknown kind of job");
        };
    if (jobs.putIfAbsent(spec.getId(), job) == null) {
      queue.add(ObservedTarget.nameOf(spec.getTarget()), job);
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
      queues().forEach(it -> it.remove(job));
    }
  }

  JobStatus poll(String id) {
    queues().forEach(JobQueue::dispatch);
    return Optional.ofNullable(jobs.get(id)).map(Job::poll).orElse(JobStatus.getDefaultInstance());
  }

  void renew(String id, TargetAccess target) {
    Optional.ofNullable(jobs.get(id)).ifPresent(it -> it.renew(target));
  }

  void cancel(String id) {
    Optional.ofNullable(jobs.get(id)).ifPresent(Job::cancel);
  }

  @Override
  public void close() {
    queues().forEach(JobQueue::close);
  }
}
