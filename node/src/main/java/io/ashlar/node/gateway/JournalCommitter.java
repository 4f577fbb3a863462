package io.ashlar.node.gateway;

import io.ashlar.guard.RareLog;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.LoggerFactory;

/**
 * Commits the journal of an ext4, without writing back all file data as syncfs would. Transactions
 * commit in order, so syncing a change of its own covers every earlier one. Thread-safe.
 */
final class JournalCommitter {
  private static final RareLog rare = new RareLog(LoggerFactory.getLogger(JournalCommitter.class));

  private final Path directory;
  private final BlockingQueue<CompletableFuture<Void>> waiting = new LinkedBlockingQueue<>();
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().name("journal").daemon().factory());

  /**
   * @param directory in the file system, and hidden from clients
   */
  JournalCommitter(Path directory) {
    this.directory = directory;
  }

  /** Requests that arrive during one commit share the next (group commit). */
  CompletableFuture<Void> commit() {
    CompletableFuture<Void> committed = new CompletableFuture<>();
    waiting.add(committed);
    try {
      thread.execute(this::commitWaiting);
    } catch (RejectedExecutionException stopped) {
      committed.completeExceptionally(stopped);
    }
    return committed;
  }

  private void commitWaiting() {
    List<CompletableFuture<Void>> group = new ArrayList<>();
    if (waiting.drainTo(group) == 0) {
      return;
    }
    try (FileChannel channel = FileChannel.open(directory)) {
      Files.setLastModifiedTime(directory, FileTime.from(Instant.now()));
      channel.force(true);
      group.forEach(it -> it.complete(null));
    } catch (IOException failed) {
      rare.warn(
          "commit",
          "event=journal_commit_failed path={} reason=\"{}\"",
          directory,
          failed.toString());
      group.forEach(it -> it.completeExceptionally(failed));
    }
  }

  void stop() {
    thread.shutdown();
  }

  /** Until then the volume must not be remounted: a commit there would vouch for lost changes. */
  boolean hasEnded() {
    return thread.isTerminated();
  }
}
