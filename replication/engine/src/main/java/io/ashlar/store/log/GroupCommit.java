package io.ashlar.store.log;

import io.ashlar.env.Disk;
import java.util.ArrayList;
import java.util.List;

/**
 * Group commit: one sync runs at a time, and requests that arrive meanwhile share the next.
 * Invariant: a request never joins a sync that has already started. Loop thread only.
 */
public final class GroupCommit {
  /** Callbacks into the engine. */
  public interface Host extends IoFailureHandler {
    /** Each stream's applied position, passed to {@link #durable} after the sync. */
    long[] appliedMarks();

    void durable(long[] marks);
  }

  private final Disk disk;
  private final Host host;
  private List<Append.Done> waiting = new ArrayList<>();
  private List<Append.Done> running;
  private boolean failed;

  public GroupCommit(Disk disk, Host host) {
    this.disk = disk;
    this.host = host;
  }

  /** Requests a sync of all completed writes. Must not be called after {@link #fail}. */
  public void request(Append.Done done) {
    waiting.add(done);
    if (running == null) {
      start();
    } else {
      disk.expectSync();
    }
  }

  /** Fails all requests without waiting for a running sync. */
  public void fail() {
    failed = true;
    List<Append.Done> all = new ArrayList<>();
    if (running != null) {
      all.addAll(running);
    }
    all.addAll(waiting);
    running = null;
    waiting = new ArrayList<>();
    all.forEach(done -> done.done(true));
  }

  private void start() {
    running = waiting;
    waiting = new ArrayList<>();
    long[] marks = host.appliedMarks();
    disk.sync(errno -> completed(errno, marks));
  }

  private void completed(int errno, long[] marks) {
    if (failed) {
      return;
    }
    if (errno != 0) {
      host.ioFailed("sync", errno);
      return;
    }
    host.durable(marks);
    List<Append.Done> done = running;
    running = null;
    if (!waiting.isEmpty()) {
      start();
    }
    done.forEach(waiter -> waiter.done(false));
  }
}
