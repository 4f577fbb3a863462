package io.ashlar.sanity.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Recovery from deleted or overwritten data. */
@NeedsMachines("runs MinIO in the cluster's network")
final class DataAccidentsTest extends AccidentScenario {
  @Test
  void thePrintedCommandsBringTheDataBack() throws Exception {
    ManualSection start = section("Get data back");
    terminal.run(start.next("status"));
    assertThat(terminal.run(start.next("volume history"))).contains("monday");
    deletedFile();
    deletedClaim();
    droppedTable();
    ransomware();
    deletedNamespace();
    assertEveryCommandRan();
    closeShop();
  }

  private void deletedFile() throws Exception {
    ManualSection page = section("A deleted file").with(SNAPSHOT, "with-report");
    ashlar("snapshot", "create", "with-report", "--volume", "shop/data");
    inPod("rm /data/uploads/report.pdf");

    terminal.run(page.next("cp --snapshot"));
    assertThat(terminal.file("report.pdf")).hasContent(REPORT);
    Files.delete(terminal.file("report.pdf"));
    terminal.run(page.next("cp shop/data"));
    terminal.run(page.next("kubectl -n shop cp"));
    assertShopHas(1000);
  }

  private void droppedTable() throws Exception {
    ManualSection page = section("A dropped table");
    addOrder();
    ashlar(
        "schedule",
        "set",
        "db",
        "--cron=@every 10s",
        "--namespace=shop",
        "--selector=app=db",
        "--group",
        "--keep=5");
    awaitSnapshot("db");
    ashlar("schedule", "suspend", "db");
    Instant before = Instant.now();
    sql("drop table orders");

    String rewind = page.with("10m ago", ageOf(before)).next("restore shop/data");
    kube.kubectl("create", "namespace", "shop-earlier");
    terminal.run(rewind + " " + page.inline("--into shop-earlier"));
    assertThat(kubectlIn("shop-earlier", "get", "pvc")).contains("data");
    deleteNamespace("shop-earlier");
    terminal.run(rewind.replaceFirst("[0-9]+s ago", ageOf(before)));
    assertShopHas(1001);

    sql("drop table orders");
    terminal.run(page.with("10m ago", ageOf(before)).next("-l app=db"));
    assertShopHas(1001);

    terminal.run(page.next("--at monday"));
    assertShopHas(1000);
    ashlar("schedule", "delete", "db");
  }

  private void ransomware() throws Exception {
    addOrder();
    ashlar(
        "schedule",
        "set",
        "nightly",
        "--cron=30 2 1 1 *",
        "--namespace=shop",
        "--selector=app=db",
        "--target=offsite",
        "--keep=14");
    ashlar(
        "schedule",
        "set",
        "recent",
        "--cron=@every 20s",
        "--volume=*",
        "--skip-unchanged",
        "--keep=60");
    ManualSection page = section("Ransomware").with(SNAPSHOT, awaitSnapshot("recent"));
    inPod(
        """
        mv /data/uploads/report.pdf /data/uploads/report.pdf.locked
        for file in /data/uploads/* /data/pg/global/*; do head -c 8192 /dev/urandom >"$file"; done
        sync
        """);

    terminal.run(page.next("schedule suspend"));
    assertThat(terminal.run(page.next("backup ls")))
        .contains("report.pdf")
        .doesNotContain("locked");
    terminal.run(page.next("restore shop/data"));
    assertShopHas(1001);
    terminal.run(page.inline("kubectl ashlar schedule resume recent nightly"));
    ashlar("schedule", "delete", "recent", "nightly");
  }

  private void deletedClaim() throws Exception {
    ManualSection page = section("A deleted claim");
    addOrder();
    inShop("delete", "statefulset/web", "pvc/data");
    awaitVolumesDeleted();

    assertThat(terminal.run(page.inline("kubectl ashlar trash list"))).contains("shop/data");
    String restore = page.next("restore shop/data");
    terminal.run(restore);
    applyShop();
    assertShopHas(1001);

    inShop("delete", "statefulset/web", "pvc/data");
    applyShop(); // with an empty claim
    awaitDatabase();
    await("the volume is in the trash", () -> ashlar("trash", "list").contains("shop/data"));
    terminal.run(restore);
    assertShopHas(1001);
    terminal.run(restore + " --at monday");
    assertShopHas(1000);
  }

  private void deletedNamespace() throws Exception {
    ManualSection page = section("A deleted namespace");
    addOrder();
    deleteNamespace("shop");
    awaitVolumesDeleted();
    // The replacements have left several volumes of the claim in the trash.
    assertThatThrownBy(() -> terminal.run("ashlar trash restore shop/data"))
        .hasMessageContainingAll("one of the ids", "Repeat the request with the ID");

    terminal.run(page.next("create namespace"));
    terminal.run(page.next("restore shop"));
    applyShop();
    assertShopHas(1002);
  }

  private String awaitSnapshot(String schedule) throws Exception {
    Pattern name = Pattern.compile(schedule + "-[0-9]{8}-[-0-9a-f]+");
    await(
        schedule + " has taken a snapshot",
        () -> name.matcher(ashlar("volume", "history", "shop/data")).find());
    Matcher found = name.matcher(ashlar("volume", "history", "shop/data"));
    assertThat(found.find()).isTrue();
    return found.group();
  }

  private static String ageOf(Instant time) {
    return Duration.between(time, Instant.now()).toSeconds() + "s ago";
  }
}
