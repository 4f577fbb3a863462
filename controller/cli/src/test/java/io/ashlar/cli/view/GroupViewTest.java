package io.ashlar.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.ashlar.cli.client.generated.Backup;
import java.util.List;
import org.junit.jupiter.api.Test;

final class GroupViewTest {
  private static Backup backup(String name, String group, String claim, String verification) {
    return new Backup(
        JsonNodeFactory.instance
            .objectNode()
            .put("id", name)
            .put("name", name)
            .put("group", group)
            .put("groupName", group.isEmpty() ? "" : "monday")
            .put("namespace", "shop")
            .put("claim", claim)
            .put("target", "offsite")
            .put("state", "ready")
            .put("uploadedBytes", 1 << 20)
            .put("createdAt", "today")
            .put("verification", verification));
  }

  @Test
  void aGroupIsOneRowThatHidesNoDamage() {
    GroupView<Backup> view = GroupView.ofBackups();
    List<Backup> all =
        List.of(
            backup("monday-1", "g", "wal", "none"),
            backup("alone", "", "data", "none"),
            backup("monday-2", "g", "data", "damaged"));

    assertThat(view.tableOf(all).replaceAll(" +", " ").lines().skip(1))
        .containsExactly(
            "monday shop/data,shop/wal offsite ready,damaged 2 MiB today none,damaged",
            "alone shop/data offsite ready 1 MiB today none");
  }
}
