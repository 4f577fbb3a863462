package io.ashlar.sanity.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code branch}: both sides of a running database change, and each keeps its own rows. */
final class BranchScenarioTest extends PostgresScenario {
  @Test
  void aRunningDatabaseIsBranched() throws Exception {
    kube.kubectl("create", "namespace", "trunk");
    startDatabase("trunk");
    sql("trunk", "create table orders as select generate_series(1, 1000) id");
    assertThatThrownBy(() -> ashlar("branch", "trunk", "preview"))
        .hasMessageContaining("kubectl create namespace preview");
    kube.kubectl("create", "namespace", "preview");
    String output = ashlar("branch", "trunk", "preview", "--selector", "app=db", "--expires", "3d");
    assertThat(output).contains("Claim preview/data-db-0", "expires at");
    startDatabase("preview");

    sql("trunk", "insert into orders values (2000); checkpoint");
    sql(
        "preview",
        "delete from orders where id > 10; insert into orders values (3000); checkpoint");
    for (String namespace : List.of("trunk", "preview")) {
      kube.kubectl("-n", namespace, "delete", "pod/db-0"); // so that no cache responds
    }
    awaitDatabase("trunk");
    awaitDatabase("preview");
    assertThat(sql("trunk", "select count(*), max(id) from orders")).isEqualTo("1001|2000");
    assertThat(sql("preview", "select count(*), max(id) from orders")).isEqualTo("11|3000");
    String details = ashlar("volume", "get", "preview/data-db-0");
    System.out.println(output + "\n" + details);
    assertThat(details).contains("Linked to");
    assertThatThrownBy(() -> ashlar("branch", "trunk", "preview"))
        .hasMessageContaining("already exists");

    kube.kubectl("-n", "preview", "delete", "statefulset/db");
    kube.kubectl(
        "-n",
        "preview",
        "annotate",
        "--overwrite",
        "pvc/data-db-0",
        "ashlar.io/expires=" + Instant.now());
    await("the branch has expired", () -> ashlar("trash", "list").contains("preview/data-db-0"));
    deleteNamespace("preview");
    deleteNamespace("trunk");
  }
}
