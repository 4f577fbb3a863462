package io.ashlar.node.backup;

import com.google.common.util.concurrent.Uninterruptibles;
import io.ashlar.backup.BackupException;
import io.ashlar.control.v1.FileQuery;
import io.ashlar.control.v1.ReadFilesReply;
import io.ashlar.control.v1.ReadFilesReply.State;
import io.ashlar.control.v1.ReadFilesRequest;
import io.ashlar.progress.Dependencies;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The backups and snapshots that are open for file access. Each opens at its first request, and
 * closes when it is idle or fails. Thread-safe.
 */
final class FileSessions implements AutoCloseable {
  /** Each takes a process, a device and scratch space. */
  private static final int SESSIONS_MAX = 2;

  /** Bounds the replies that wait for their clients. */
  private static final int QUERIES_MAX = 8;

  private static final Duration IDLE = Duration.ofMinutes(1);

  /** A session that is idle this long gives way to a new one. */
  private static final Duration YIELD = Duration.ofSeconds(3);

  /** Below the controller's deadline. */
  private static final Duration WAIT = Duration.ofSeconds(3);

  private final DataMover mover;
  private final Dependencies dependencies;
  private final Map<String, Session> sessions = new HashMap<>();

  FileSessions(DataMover mover, Dependencies dependencies) {
    this.mover = mover;
    this.dependencies = dependencies;
  }

  ReadFilesReply read(ReadFilesRequest request) {
    Future<ReadFilesReply> reply = submit(request);
    try {
      ReadFilesReply done = reply.get(WAIT.toMillis(), TimeUnit.MILLISECONDS);
      delivered(request, reply, false);
      return done;
    } catch (TimeoutException slow) {
      return FileTree.refusal(State.PENDING, "the files are being read");
    } catch (ExecutionException failed) {
      // A session that has worked may have outlived its credentials. The retry opens a new one.
      State state = hasServed(request) ? State.PENDING : State.FAILED;
      delivered(request, reply, true);
      return FileTree.refusal(state, String.valueOf(failed.getCause().getMessage()));
    } catch (InterruptedException interrupted) {
      throw BackupException.cancelled();
    }
  }

  private synchronized Future<ReadFilesReply> submit(ReadFilesRequest request) {

    if (!sessions.containsKey(request.getSession())) {
      if (sessions.size() == SESSIONS_MAX) {
        sessions.values().forEach(it -> closeIfIdle(it, YIELD));
        return busy();
      }
      if (!request.hasPoint()) {
        return CompletableFuture.completedFuture(FileTree.refusal(State.CLOSED, ""));
      }
      sessions.put(request.getSession(), new Session(request));
    }
    return sessions.get(request.getSession()).submit(request.getQuery());
  }

  private static Future<ReadFilesReply> busy() {
    return CompletableFuture.completedFuture(
        FileTree.refusal(State.PENDING, "waiting for other readers on the node"));
  }

  private synchronized boolean hasServed(ReadFilesRequest request) {
    Session session = sessions.get(request.getSession());
    return session != null && session.served;
  }

  private synchronized void delivered(
      ReadFilesRequest request, Future<ReadFilesReply> reply, boolean failed) {
    Session session = sessions.get(request.getSession());
    if (session != null && session.replies.remove(request.getQuery(), reply)) {
      session.usedNanos = System.nanoTime();
      if (failed) {
        session.close();
      } else {
        session.served = true;
      }
    }
  }

  private synchronized void closeIfIdle(Session session, Duration idle) {
    if (System.nanoTime() - session.usedNanos
        > (session.replies.isEmpty() ? idle : IDLE).toNanos()) {
      session.close();
    }
  }

  /** Waits briefly for the unmounts. The next process removes what is left. */
  @Override
  public void close() {
    List<Session> open;
    synchronized (this) {
      open = List.copyOf(sessions.values());
      open.forEach(Session::close);
    }
    open.forEach(it -> {
      var _ = Uninterruptibles.awaitTerminationUninterruptibly(it.thread, Duration.ofSeconds(1));
    });
  }

  private final class Session {
    private final ScheduledExecutorService thread =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("open-files").daemon().factory());
    private final Map<FileQuery, Future<ReadFilesReply>> replies = new HashMap<>();
    private final Future<OpenFiles> files;
    private long usedNanos;
    private boolean served;

    Session(ReadFilesRequest request) {
      files = thread.submit(() -> new OpenFiles(mover, dependencies, request));
      var _ =
          thread.scheduleWithFixedDelay(
              () -> closeIfIdle(this, IDLE),
              YIELD.toSeconds(),
              YIELD.toSeconds(),
              TimeUnit.SECONDS);
    }

    /** A repeated query joins the first. */
    Future<ReadFilesReply> submit(FileQuery query) {
      usedNanos = System.nanoTime();
      boolean full =
          !replies.containsKey(query)
              && replies.size() == QUERIES_MAX
              && !replies.values().removeIf(Future::isDone);
      return full || thread.isShutdown()
          ? busy()
          : replies.computeIfAbsent(query, _ -> thread.submit(() -> opened().read(query)));
    }

    private OpenFiles opened() throws IOException {
      if (files.state() == Future.State.FAILED) {
        throw new IOException(files.exceptionNow().getMessage(), files.exceptionNow());
      }
      return files.resultNow();
    }

    void close() {
      if (!thread.isShutdown()) {
        thread.execute(() -> {
          if (files.state() == Future.State.SUCCESS) {
            files.resultNow().close();
          }
          synchronized (FileSessions.this) {
            sessions.values().remove(this);
          }
        });
        thread.shutdown();
      }
    }
  }
}
