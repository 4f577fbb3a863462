package io.ashlar.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testing.Eventually;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

final class JobQueueTest {
  @Test
  void aStalledTargetGivesUpItsSlotsAndContinuesLater() throws Exception {
    Set<String> stalled = ConcurrentHashMap.newKeySet();
    List<String> started = new CopyOnWriteArrayList<>();
    CompletableFuture<Void> repaired = new CompletableFuture<>();
    JobQueue queue = new JobQueue("test", 2, stalled::contains);
    for (int i = 0; i < 3; i++) {
      queue.add(
          "share",
          () -> {
            started.add("share");
            repaired.join();
          });
    }
    queue.add("bucket", () -> started.add("bucket"));
    Eventually.await(() -> started.size() == 2);

    stalled.add("share");
    queue.dispatch();
    Eventually.await(() -> started.size() == 3);
    assertThat(started).containsExactly("share", "share", "bucket");

    stalled.clear();
    repaired.complete(null);
    Eventually.await(() -> started.size() == 4);
  }
}
