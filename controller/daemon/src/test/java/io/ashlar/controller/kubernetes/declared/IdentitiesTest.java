package io.ashlar.controller.kubernetes.declared;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.protection.schedule.ClaimScheduleNames;
import io.ashlar.controller.state.Sha256;
import io.ashlar.controller.state.backup.ScheduleSpec;
import io.ashlar.controller.state.backup.TestScheduleSpecs;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Another key would run an operation again, and another name would orphan a schedule's backups. */
final class IdentitiesTest {
  private static OperationSpec rewind(String... claims) {
    return new OperationSpec(
        "2026-03-01T14:30:00Z",
        new OperationSpec.Rewind(List.of(claims), null, "good", null),
        null,
        null,
        null,
        null);
  }

  @Test
  void aReceiptsKeyIsPinned() {
    String content =
        "{requestedAt:\"2026-03-01T14:30:00Z\",rewind:{claims:[\"data\",\"wal\"],to:\"good\"}}";
    assertThat(Receipts.keyOf("shop", rewind("wal", "data")))
        .isEqualTo("operation.shop." + Sha256.hex(content).substring(0, 32))
        .isNotEqualTo(Receipts.keyOf("shop", rewind("data")));
  }

  @Test
  void aSchedulesNameIsPinned() {
    assertThat(ClaimScheduleNames.of("shop", "nightly"))
        .isEqualTo("nightly-shop-" + Sha256.hex("shop/nightly-shop").substring(0, 8));
  }

  @Test
  void scheduleNamesAreValidDistinctAndManagedOnlyInTheirNamespace() {
    Random random = new Random(1);
    Map<String, String> owners = new HashMap<>();
    for (int i = 0; i < 2000; i++) {
      String namespace = word(random, "a-", 63);
      String resource = word(random, "a-.", random.nextBoolean() ? 4 : 253);
      String name = ClaimScheduleNames.of(namespace, resource);
      assertThat(name).matches("[a-z0-9][-a-z0-9]{0,61}[a-z0-9]");
      assertThat(owners.computeIfAbsent(name, _ -> namespace + "/" + resource))
          .isEqualTo(namespace + "/" + resource);
      assertThat(ClaimScheduleNames.isManaged(name, in(namespace))).isTrue();
      assertThat(ClaimScheduleNames.isManaged(name, in(namespace + "a"))).isFalse();
    }
  }

  private static String word(Random random, String letters, int lengthMax) {
    return random
        .ints(random.nextInt(lengthMax - 1), 0, letters.length())
        .mapToObj(it -> letters.substring(it, it + 1))
        .collect(Collectors.joining("", "a", "a"));
  }

  private static ScheduleSpec in(String namespace) {
    return TestScheduleSpecs.of("@daily", "", "", namespace, "", List.of(), false, 1, false);
  }
}
