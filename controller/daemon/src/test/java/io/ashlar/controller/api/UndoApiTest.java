package io.ashlar.controller.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.TestCluster;
import io.ashlar.csi.v1.DeleteVolumeRequest;
import io.ashlar.testing.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The trash and rewinds through the API and CSI, without an orchestrator. */
final class UndoApiTest {
  @TempDir static Path folder;
  private static TestCluster cluster;
  private static ApiClient api;

  @BeforeAll
  static void start() throws Exception {
    cluster = new TestCluster(folder, 1, Duration.ofSeconds(20));
    var _ = cluster.node(1).enableMover();
    cluster.node(1).enableCatalog(); // a group is rewound only once the catalogs know of it
    api = new ApiClient(cluster.apiSocket());
  }

  @AfterAll
  static void stop() {
    api.close();
    cluster.close();
  }

  private static ApiClient.Answer post(String path, String body) throws Exception {
    return api.ask("POST", path, body.replace("'", "\""));
  }

  private static ApiClient.Answer create(String name, String keep) throws Exception {
    return post(
        "/volumes",
        "{'name':'%s','sizeBytes':67108864,'parameters':{'ashlar.io/replicas':'0','ashlar.io/keep-deleted':'%s'}}"
            .formatted(name, keep));
  }

  private static void snapshot(String name, String volume) throws Exception {
    Eventually.await(() ->
        post("/snapshots", "{'name':'%s','volume':'%s'}".formatted(name, volume)).status() == 200);
  }

  private static void delete(String id) {
    var _ = cluster.csi().deleteVolume(DeleteVolumeRequest.newBuilder().setVolumeId(id).build());
  }

  private static void awaitGone(String id) throws Exception {
    Eventually.await(() -> api.ask("GET", "/volumes/" + id, null).status() == 404);
  }

  @Test
  void aDeletedVolumeIsHiddenUntilItIsRestored() throws Exception {
    String id = create("orders", "24h").text("id");
    snapshot("only", id);
    delete(id);
    delete(id);
    assertThat(api.ask("DELETE", "/snapshots/only", null).status()).isEqualTo(204);

    Eventually.await(() -> api.get("/trash").body().toString().contains(id));
    ApiClient.Answer entry = api.get("/trash/orders");
    assertThat(
            Duration.between(
                Instant.parse(entry.text("deleted")), Instant.parse(entry.text("expires"))))
        .hasHours(24);
    assertThat(api.get("/volumes").body().toString()).doesNotContain(id);
    assertThat(api.get("/status").body().toString()).contains("in the trash");
    assertThat(create("orders", "24h").text("detail")).contains("is in the trash");
    assertThat(post("/snapshots", "{'name':'late','volume':'orders'}").status()).isEqualTo(404);
    assertThat(post("/trash/orders/restore", "{'claim':'shop/data'}").text("detail"))
        .contains("had no claim");

    assertThat(post("/trash/orders/restore", "{}").text("id")).isEqualTo(id);

    assertThat(api.get("/events").body().findValuesAsText("message"))
        .contains(
            "Restored orders from the trash.",
            "Deleted snapshot only.",
            "Created volume orders.",
            "The volume was not created (orders; conflict).");
    assertThat(api.get("/volumes/orders").text("state")).isEqualTo("Healthy");
    assertThat(api.ask("DELETE", "/trash/orders", null).status()).isEqualTo(404);
  }

  @Test
  void aPurgeKeepsSnapshotsUnlessItIsAskedNotTo() throws Exception {
    String kept = create("kept", "1d").text("id");
    String gone = create("gone", "1d").text("id");
    snapshot("of-kept", kept);
    snapshot("of-gone", gone);
    delete(kept);
    delete(gone);

    assertThat(api.ask("DELETE", "/trash/kept", null).status()).isEqualTo(204);
    assertThat(api.ask("DELETE", "/trash/gone?snapshots=true", null).status()).isEqualTo(204);

    awaitGone(gone);
    assertThat(api.get("/snapshots/of-kept").text("volume")).isEqualTo(kept);
    assertThat(post("/trash/kept/restore", "{}").status()).isEqualTo(404);
  }

  @Test
  void aVolumeExpiresOrSkipsTheTrash() throws Exception {
    for (String keep : List.of("1s", "0")) {
      String id = create("brief", keep).text("id");
      delete(id);
      awaitGone(id);
    }
    assertThat(api.get("/events").body().findValuesAsText("reason"))
        .containsOnlyOnce("TrashExpired");
    assertThat(create("brief", "24").text("detail")).contains("a time such as");
  }

  @Test
  void aRewindTakesASafetySnapshotAndCanBeUndone() throws Exception {
    String id = create("ledger", "0").text("id");
    assertThat(post("/volumes/ledger/rewind", "{'to':'10m ago'}").text("detail"))
        .contains("no snapshot from");
    snapshot("first", id);
    snapshot("second", id);
    String first = api.get("/snapshots/first").text("id");
    assertThat(
            api.get("/volumes/ledger/rewind-plan?to=" + api.get("/snapshots/first").text("created"))
                .text("snapshot"))
        .isEqualTo(first);
    assertThat(api.get("/volumes/ledger/rewind-plan?to=0s").text("snapshotName"))
        .isEqualTo("second");

    String safety = rewind("first").text("safetySnapshot");

    assertThat(api.get("/volumes/ledger").body().has("rollbackTo")).isFalse();
    assertThat(api.get("/volumes/ledger/rewind-plan?to=0s").text("snapshot")).isEqualTo(first);
    assertThat(api.get("/volumes/ledger/history").body().findValuesAsText("state"))
        .containsExactly("ready", "discarded", "discarded", "ready");
    var _ = rewind(safety);
    assertThat(api.get("/volumes/ledger/history?at=0s").body().findValuesAsText("name"))
        .containsExactly(safety);
    assertThat(api.get("/volumes/ledger/history?at=1d").status()).isEqualTo(404);
    assertThat(api.get("/volumes/ledger/history?at=noon").status()).isEqualTo(400);
  }

  @Test
  void severalVolumesGoBackToOneGroupSnapshot() throws Exception {
    snapshot("alone", create("data", "0").text("id"));
    var _ = create("wal", "0");
    for (String to : List.of("alone", "0s")) {
      assertThat(api.get("/rewind-plan?volumes=data,wal&to=" + to).text("detail"))
          .contains("no group snapshot");
    }
    Eventually.await(
        () -> post("/group-snapshots", "{'name':'both','volumes':['data','wal']}").status() == 200);
    snapshot("newer", "wal");
    assertThat(api.get("/rewind-plan?volumes=data,wal&to=0s").text("snapshotName"))
        .isEqualTo("both");
    for (String invalid :
        List.of("{'to':'both'}", "{'to':'both','volumes':[null]}", "{'volumes':['data']}")) {
      assertThat(post("/rewinds", invalid).status()).as(invalid).isEqualTo(400);
    }

    String path =
        "/operations/" + post("/rewinds", "{'to':'both','volumes':['wal','data']}").text("id");
    Eventually.await(() -> api.get(path).text("state").equals("done"));

    assertThat(post(path + "/cancel", "{}").text("detail"))
        .contains("has ended", "volume rewind data wal --to before-rewind-");
    assertThat(api.get("/operations?volume=wal").body().findValuesAsText("kind")).isEmpty();
    assertThat(api.get("/operations?volume=wal&all=true").body().findValuesAsText("kind"))
        .containsExactly("rewind");
    assertThat(api.get("/rewind-plan?volumes=data,wal&to=0s").text("snapshotName"))
        .isEqualTo("both");
    assertThat(api.get("/operations/rewind-0").status()).isEqualTo(404);
  }

  private static ApiClient.Answer rewind(String to) throws Exception {
    assertThat(post("/volumes/ledger/rewind", "{'to':'%s'}".formatted(to)).status()).isEqualTo(200);
    Eventually.await(() -> api.get("/volumes/ledger/rewind").text("state").equals("done"));
    return api.get("/volumes/ledger/rewind");
  }

  @Test
  void aCopyLeavesTheVolumeAloneAndCanBeRepeated() throws Exception {
    snapshot("point", create("source", "0").text("id"));
    String copy = post("/volumes/source/rewind-copy", "{'to':'point','name':'copy'}").text("id");

    assertThat(post("/volumes/source/rewind-copy", "{'to':'point','name':'copy'}").text("id"))
        .isEqualTo(copy);
    assertThat(api.get("/volumes/copy").text("id")).isEqualTo(copy);
    assertThat(api.get("/volumes/source").body().has("rollbackTo")).isFalse();
    assertThat(post("/volumes/source/rewind-copy", "{'to':'point','name':'shop/x'}").text("detail"))
        .contains("has no claim");
    assertThat(post("/volumes/source/rewind", "{'to':'yesterday'}").status()).isEqualTo(400);
    assertThat(post("/volumes/source/rewind", "{'to':'2999-01-01T00:00:00Z'}").text("detail"))
        .contains("in the future");
  }
}
