package io.ashlar.controller.api;

import static io.ashlar.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.controller.api.SecuredCluster.Response;
import io.ashlar.controller.api.SecuredCluster.User;
import io.ashlar.controller.csi.CsiRequests;
import io.ashlar.csi.v1.DeleteVolumeRequest;
import io.ashlar.csi.v1.VolumeContentSource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Makes every request of api-access.txt as every identity. The objects belong to namespace shop.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ApiMatrixTest {
  private enum Access {
    ANYONE,
    LIST,
    OWN,
    VIEWER,
    ADMIN
  }

  private record Row(Access access, String route, String template, int ownerStatus) {
    static Row parse(String line) {
      String[] cells = line.split(" \\| ", -1);
      return new Row(
          Access.valueOf(cells[0].toUpperCase(Locale.ROOT)),
          cells[1],
          cells[Math.min(2, cells.length - 1)],
          cells.length > 3 ? Integer.parseInt(cells[3]) : 0);
    }

    String request() {
      return Pattern.compile("\\{(\\w+)}")
          .matcher(template)
          .replaceAll(it -> shop.getOrDefault(it.group(1), "1"));
    }

    boolean reads() {
      return route.startsWith("GET ");
    }
  }

  @TempDir static Path folder;
  private static SecuredCluster api;
  private static List<Row> rows;

  /** The ids of each namespace's objects, by the names that the table has for them. */
  private static Map<String, String> shop;

  private static Map<String, String> bank;

  @BeforeAll
  static void start() throws Exception {
    rows =
        Files.readAllLines(Path.of("src/test/resources/api-access.txt")).stream()
            .filter(it -> !it.startsWith("#"))
            .map(Row::parse)
            .toList();
    api = new SecuredCluster(folder);
    api.join("member", api.enrol("member"));
    await(() ->
        api.send(User.ADMIN, "PUT /backup-targets/offsite {'url':'file:///backup'}").status()
            < 400);
    await(() -> api.admin("GET /backup-targets/offsite").text("state").equals("available"));
    shop = populate("shop");
    bank = populate("bank");
  }

  private static Map<String, String> populate(String namespace) throws Exception {
    String volume = api.provision(namespace, "data");
    String trashed = api.provision(namespace, "old");
    api.cluster.csi().deleteVolume(DeleteVolumeRequest.newBuilder().setVolumeId(trashed).build());
    String snapshot =
        api.admin(
                "POST /snapshots {'name':'%s-snapshot','volume':'%s'}".formatted(namespace, volume))
            .text("id");
    api.admin("POST /snapshots {'name':'%s-spare','volume':'%s'}".formatted(namespace, volume));
    String backup =
        api.admin(
                "POST /backups {'name':'%s-backup','target':'offsite','volumes':['%s']}"
                    .formatted(namespace, volume))
            .json()
            .at("/items/0/id")
            .asText();
    await(() -> api.admin("GET /backups/" + backup).text("state").equals("ready"));
    String restored =
        api.cluster
            .csi(Duration.ofSeconds(60))
            .createVolume(
                CsiRequests.volumeNamed("pvc-" + namespace + "-restored")
                    .putParameters("ashlar.io/replicas", "0")
                    .putParameters("csi.storage.k8s.io/pvc/namespace", namespace)
                    .putParameters("csi.storage.k8s.io/pvc/name", "restored")
                    .setVolumeContentSource(
                        VolumeContentSource.newBuilder()
                            .setSnapshot(
                                VolumeContentSource.SnapshotSource.newBuilder()
                                    .setSnapshotId(backup)))
                    .build())
            .getVolume()
            .getVolumeId();
    api.admin("POST /snapshots {'name':'%s-point','volume':'%s'}".formatted(namespace, restored));
    String operation =
        api.admin("POST /rewinds {'to':'%s-point','volumes':['%s']}".formatted(namespace, restored))
            .text("id");
    await(() -> api.admin("GET /operations/" + operation).text("state").equals("done"));
    return Map.of(
        "operation",
        operation,
        "volume",
        volume,
        "trashed",
        trashed,
        "snapshot",
        snapshot,
        "backup",
        backup,
        "restored",
        restored);
  }

  @AfterAll
  static void stop() {
    api.close();
  }

  @Test
  @Order(1)
  void everyRouteHasAnEntry() throws Exception {
    Set<String> routes = new TreeSet<>();
    for (Map.Entry<String, JsonNode> path :
        api.admin("GET /openapi.json").json().path("paths").properties()) {
      path.getValue()
          .fieldNames()
          .forEachRemaining(
              method -> routes.add(method.toUpperCase(Locale.ROOT) + " " + path.getKey()));
    }
    routes.removeIf(it -> it.startsWith("PARAMETERS "));
    assertThat(rows.stream().map(Row::route).distinct())
        .containsExactlyInAnyOrderElementsOf(routes);
  }

  @Test
  @Order(2)
  void aTenantListsAllOfTheirOwn() throws Exception {
    Map<String, String> expected =
        Map.of(
            "/volumes",
            "volume",
            "/snapshots",
            "snapshot",
            "/trash",
            "trashed",
            "/backups",
            "backup",
            "/restores",
            "restored",
            "/operations?all=true",
            "operation",
            "/events",
            "restored");
    for (Map.Entry<String, String> list : expected.entrySet()) {
      assertThat(api.send(User.TENANT, "GET " + list.getKey()).body())
          .as(list.getKey())
          .contains(shop.get(list.getValue()));
    }
    JsonNode status = api.send(User.TENANT, "GET /status").json();
    assertThat(status.at("/volumes/total").asInt()).isEqualTo(2);
    assertThat(status.at("/capacity/totalBytes").asLong()).isZero();
    assertThat(status.path("findings").toString()).contains("ashlar volume get shop/data");
    assertThat(api.send(User.TENANT, "GET /whoami").body()).contains("\"tenant\"", "[\"shop\"]");
  }

  @Test
  @Order(3)
  void aTenantCannotLeaveTheirNamespace() throws Exception {
    for (String template :
        List.of(
            "POST /branches {'namespace':'shop','claims':['data'],'into':'bank'}",
            "POST /volumes/{volume}/rewind-copy {'to':'shop-snapshot','name':'bank/copy'}",
            "POST /replacements {'trashed':'{trashed}','claim':'bank/data'}",
            "POST /replacements {'backup':'{backup}','claim':'bank/data'}",
            "POST /trash/{trashed}/restore {'claim':'bank/copy'}",
            "POST /restores {'backup':'{backup}','claim':'bank:copy'}",
            "POST /restores {'backup':'{backup}','name':'unclaimed'}",
            "POST /restores {'backup':'{backup}','claim':'shop/copy','name':'pvc-bank-data'}",
            "POST /restores {'backup':'{backup}','claim':'shop/copy','standby':true}",
            "POST /restores {'backup':'{backup}','claim':'shop/copy','keySecret':'keys'}",
            "POST /restores"
                + " {'backup':'{backup}','claim':'shop/copy','parameters':{'ashlar.io/replicas':'0'}}")) {
      assertThat(api.send(User.TENANT, new Row(Access.OWN, "", template, 0).request()).status())
          .as(template)
          .isEqualTo(403);
    }
    assertThat(
            api.send(
                    User.TENANT,
                    "POST /group-snapshots {'name':'mixed','volumes':['shop:data','bank:data']}")
                .status())
        .isEqualTo(404);
  }

  @Test
  @Order(4)
  void aSnapshotNameOfAnotherNamespaceIsFree() throws Exception {
    for (String request :
        List.of(
            "POST /snapshots {'name':'same','volume':'%s:data'}",
            "POST /group-snapshots {'name':'same-group','volumes':['%s:data','%<s:restored']}")) {
      assertThat(api.send(User.OTHER_TENANT, request.formatted("bank")).status()).isEqualTo(200);
      assertThat(api.send(User.TENANT, request.formatted("shop")).status()).isEqualTo(200);
    }
    assertThat(api.send(User.TENANT, "GET /snapshots/same").text("volume"))
        .isEqualTo(shop.get("volume"));
    Response conflict =
        api.send(User.TENANT, "POST /snapshots {'name':'same','volume':'shop:restored'}");
    assertThat(conflict.status()).isEqualTo(409);
    assertRevealsNothing(conflict, "bank", bank);
  }

  @Test
  @Order(4)
  void aTenantBacksUpAndDeletesOnlyWhatItMade() throws Exception {
    String request = "POST /backups {'name':'ours','volumes':['%s:data','%<s:restored']}";
    assertThat(api.send(User.OTHER_TENANT, request.formatted("bank")).status()).isEqualTo(200);
    assertThat(api.send(User.TENANT, request.formatted("shop")).status()).isEqualTo(200);
    await(() ->
        api.admin("GET /backups?groupName=ours")
            .json()
            .findValuesAsText("state")
            .equals(Collections.nCopies(4, "ready")));

    JsonNode own = api.send(User.TENANT, "GET /backups?groupName=ours").json().path("items");
    assertThat(own.findValuesAsText("namespace")).containsExactly("shop", "shop");
    assertThat(api.send(User.TENANT, "GET /backups/ours").body())
        .contains("is a group", "shop/data")
        .doesNotContain("bank");
    assertThat(api.send(User.TENANT, "GET /volumes/shop:data").text("lastBackupAt"))
        .isEqualTo(own.get(0).path("createdAt").asText());
    for (String id : own.findValuesAsText("id")) {
      assertThat(api.send(User.TENANT, "DELETE /backups/" + id).status()).isEqualTo(204);
    }

    String scheduled = "hourly-20260301-140000-3e9a71c4";
    String take = "POST /snapshots {'name':'%s','volume':'shop:data'}".formatted(scheduled);
    assertThat(api.send(User.TENANT, take).status()).isEqualTo(400);
    api.admin(take);
    assertThat(api.send(User.TENANT, "DELETE /snapshots/" + scheduled).status()).isEqualTo(403);
  }

  @Test
  @Order(5)
  void everyIdentityGetsWhatTheTableSays() throws Exception {
    String nodeToken = api.joinToken("member");
    for (Row row : rows) {
      assertThat(api.send(nodeToken, row.request()).status()).as("a node: %s", row).isEqualTo(401);
      assertThat(api.send(User.STRANGER, row.request()).status() == 403)
          .as("no volumes: %s", row)
          .isEqualTo(row.access() != Access.ANYONE);
      assertThat(api.send(User.VIEWER, row.request()).status() == 403)
          .as("viewer: %s", row)
          .isEqualTo(row.access() != Access.ANYONE && !row.reads());
      checkOtherTenant(row);
      checkOwner(row);
    }
    for (Row row : rows) { // last, because it deletes the objects
      assertThat(api.send(User.ADMIN.token(), row.request()).status())
          .as("admin: %s", row)
          .isNotIn(401, 403, 500);
    }
  }

  private static void checkOwner(Row row) throws Exception {
    Response response = api.send(User.TENANT, row.request());
    assertRevealsNothing(response, "bank", bank);
    int expected = row.access().compareTo(Access.OWN) > 0 ? 403 : row.ownerStatus();
    assertThat(response.status() < 300 ? 0 : response.status())
        .as("owner: %s: %s", row, response)
        .isEqualTo(expected);
  }

  private static void checkOtherTenant(Row row) throws Exception {
    Response response = api.send(User.OTHER_TENANT, row.request());
    switch (row.access()) {
      case ANYONE, LIST -> {
        assertThat(response.status()).as("other tenant: %s", row).isLessThan(300);
        if (!row.route().equals("GET /openapi.json")) {
          assertRevealsNothing(response, "shop", shop);
        }
      }
      case OWN -> {
        assertThat(response.status()).as("other tenant: %s", row).isEqualTo(404);
        assertThat(absent(response.body()))
            .as("as if it did not exist: %s", row)
            .isEqualTo(api.send(User.OTHER_TENANT, absent(row.request())).body());
      }
      case VIEWER, ADMIN ->
          assertThat(response.status()).as("other tenant: %s", row).isEqualTo(403);
    }
  }

  /** With names and ids of the same form that nothing has. */
  private static String absent(String text) {
    return text.replace("shop", "void").replaceAll("(vol|bak)-[0-9a-f]{8}", "$1-00000000");
  }

  private static void assertRevealsNothing(
      Response response, String namespace, Map<String, String> ids) {
    assertThat(response.body()).doesNotContain(namespace).doesNotContain(ids.values());
  }
}
