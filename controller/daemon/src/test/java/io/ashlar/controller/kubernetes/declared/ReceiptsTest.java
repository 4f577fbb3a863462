package io.ashlar.controller.kubernetes.declared;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.metadata.embedded.EmbeddedStore;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReceiptsTest {
  private static Receipt requestedAt(long millis) {
    return new Receipt(
        millis, millis, Receipt.Plan.NONE, Receipt.Progress.of(Receipt.State.SUCCEEDED, ""));
  }

  /** So a clock that jumps ahead and returns revives no request. */
  @Test
  void theHorizonPassesEveryForgottenRequestAndNeverReturns(@TempDir Path folder) throws Exception {
    try (EmbeddedStore store = new EmbeddedStore(folder.resolve("cluster.db"))) {
      Receipts receipts = new Receipts(store, _ -> true);
      assertThat(receipts.horizonMillis(0, 100)).isEqualTo(100);
      assertThat(receipts.create("operation.shop.done", requestedAt(200))).isPresent();
      assertThat(receipts.create("operation.shop.running", requestedAt(300))).isPresent();
      assertThat(receipts.create("operation.shop-2.new", requestedAt(9000))).isPresent();
      receipts.forgetBefore(5000, Set.of("operation.shop.running"));
      assertThat(receipts.of("shop")).containsExactly(requestedAt(300));
      assertThat(receipts.of("shop-2")).hasSize(1);
      assertThat(receipts.horizonMillis(0, 400)).isEqualTo(201);
      assertThat(receipts.horizonMillis(1, 150)).isEqualTo(201);
      assertThat(receipts.horizonMillis(2, 500)).isEqualTo(500);
      assertThat(receipts.horizonMillis(1, 600)).isEqualTo(500);
    }
  }
}
