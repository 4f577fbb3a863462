package io.ashlar.sanity.checks;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** The running jobs and their output. Only {@link #stop} may be called from another thread. */
final class Jobs {
  private static final long POLL_MILLIS = 20;
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(30);

  /** Is told that a job has ended. */
  interface Listener {
    void ended(Job job) throws IOException;
  }

  private record Running(Job job, Listener listener) {}

  private final Workspace workspace;
  private final boolean quiet;
  private final List<Running> running = new CopyOnWriteArrayList<>();
  private Job shown;
  private long lastProgress = System.nanoTime();
  private boolean stopped;

  /**
   * @param quiet print progress instead of the jobs' output
   */
  Jobs(Workspace workspace, boolean quiet) {
    this.workspace = workspace;
    this.quiet = quiet;
  }

  synchronized Job start(
      String name,
      String script,
      Map<String, String> variables,
      boolean background,
      Listener listener)
      throws IOException {
    if (stopped) {
      throw new IOException("interrupted");
    }
    Job job = new Job(workspace, name, script, variables, background);
    running.add(new Running(job, listener));
    return job;
  }

  /** Waits until at most so many jobs run in the foreground. */
  void awaitForeground(int most) throws IOException, InterruptedException {
    while (running.stream().filter(it -> !it.job.background).count() > most) {
      poll();
    }
  }

  void awaitAll() throws IOException, InterruptedException {
    while (!running.isEmpty()) {
      poll();
    }
  }

  /** Follows the oldest job, preferably of the foreground. Others are shown when they end. */
  private void poll() throws IOException, InterruptedException {
    Thread.sleep(POLL_MILLIS);
    Job followed = Collections.min(running, Comparator.comparing(it -> it.job.background)).job;
    show(followed);
    if (quiet && System.nanoTime() - lastProgress > PROGRESS_INTERVAL.toNanos()) {
      lastProgress = System.nanoTime();
      workspace.out().printf("  %s is running: %d s%n", followed.name, followed.seconds());
    }
    for (Running each : List.copyOf(running)) {
      if (!each.job.isAlive()) {
        running.remove(each);
        each.job.closeAccount();
        show(each.job);
        each.listener.ended(each.job);
      }
    }
  }

  private void show(Job job) throws IOException {
    if (job != shown) {
      shown = job;
      workspace
          .out()
          .println(
              "== " + job.name + (quiet ? ", log in " + workspace.top().relativize(job.log) : ""));
    }
    if (!quiet) {
      job.show(workspace.out());
    }
  }

  synchronized void stop() throws IOException, InterruptedException {
    stopped = true;
    for (Running each : running) {
      each.job.stop();
    }
    for (Running each : running) {
      each.job.closeAccount();
    }
  }
}
