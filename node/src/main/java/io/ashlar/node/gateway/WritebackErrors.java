package io.ashlar.node.gateway;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Tells every writer of a file about a writeback error, which the kernel reports to only one of the
 * server's calls to fsync. Each failure gives the file a new generation, which is mixed into its
 * write verifier, so the other writers resend what they have not committed. One instance serves all
 * connections of an export. Thread-safe.
 */
final class WritebackErrors {
  /** No COMMIT has this generation, so a WRITE with it is always resent. */
  static final long UNKNOWN_GENERATION = -1;

  /** Files that share a stripe only resend needlessly. */
  private static final int STRIPES = 1024;

  private final long[] generations = new long[STRIPES];
  private final Map<Integer, List<CompletableFuture<Void>>> syncsByFile = new HashMap<>();
  private long failures;

  synchronized long generation(int file) {
    return generations[Math.floorMod(file, STRIPES)];
  }

  /** A call to fsync has failed, or its result is unknown. Call it before that sync ends. */
  synchronized void failed(int file) {
    generations[Math.floorMod(file, STRIPES)] = ++failures;
  }

  /** Complete the result when the server has responded. */
  synchronized CompletableFuture<Void> beginSync(int file) {
    CompletableFuture<Void> sync = new CompletableFuture<>();
    syncsByFile.computeIfAbsent(file, _ -> new ArrayList<>()).add(sync);
    var _ = sync.thenRun(() -> forgetEnded(file));
    return sync;
  }

  private synchronized void forgetEnded(int file) {
    List<CompletableFuture<Void>> syncs = syncsByFile.get(file);
    if (syncs != null && syncs.removeIf(CompletableFuture::isDone) && syncs.isEmpty()) {
      syncsByFile.remove(file);
    }
  }

  /** Completes once the file's syncs that are now in progress have ended. */
  synchronized CompletableFuture<Void> presentSyncs(int file) {
    return CompletableFuture.allOf(
        syncsByFile.getOrDefault(file, List.of()).toArray(CompletableFuture<?>[]::new));
  }
}
