package io.ashlar.sanity.kubernetes;

import static io.ashlar.sanity.checks.ProductFeature.RESTORES;
import static io.ashlar.sanity.checks.ProductFeature.UNDO;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.sanity.checks.Check;
import io.ashlar.sanity.checks.Check.Need;
import io.ashlar.sanity.checks.Check.Tier;
import java.nio.file.Files;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A database with two claims and an uploads claim are backed up and restored as a whole. */
@NeedsMachines("installs the chart itself")
@Check(
    name = "80-application-restore",
    tier = Tier.ROTATING,
    needs = {Need.KUBERNETES, Need.PACKAGES},
    kubernetes = "--plain",
    covers = {RESTORES, UNDO})
final class ApplicationRestoreTest extends DefaultsScenario {
  private static final String TEAM = "--as=system:serviceaccount:shop:team";

  private static final String CLAIM =
      """
      ---
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: %s, namespace: %s, labels: {app: %s}}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 64Mi}}}
      """;

  @Test
  void oneCommandGetsTheApplicationBack() throws Exception {
    installIn(
        "ashlar", "backup.hostPath=" + Files.createDirectories(kube.onNode("shared", "/backup")));

    kube.kubectl("create", "namespace", "shop");
    deploy("shop");
    addTeam();
    await(
        "the target",
        () -> !plugin("backup", "target", "set", "shared", "file:///backup").isEmpty());

    write("backed-up");
    plugin("backup", "create", "-n", "shop");
    String afterBackup = Instant.now().toString();
    write("snapshot");
    plugin("snapshot", "create", "-n", "shop", TEAM);
    String afterSnapshot = Instant.now().toString();
    write("latest");

    copiesLeaveTheOriginalAlone(afterBackup, afterSnapshot);
    aTeamRewindsAndUndoesIt(afterSnapshot);
    anInterruptedRestoreFromBackupsContinues(afterBackup);

    JsonNode usage = ashlarJson("usage");
    assertThat(usage.path("roomBytes").asLong()).isPositive();
    assertThat(plugin("usage", TEAM))
        .containsPattern("shop +3 +192 MiB")
        .doesNotContain("from-", "Room");
    plugin("usage");
    plugin("status");
  }

  private void copiesLeaveTheOriginalAlone(String afterBackup, String afterSnapshot)
      throws Exception {
    kube.kubectl("create", "namespace", "from-backup");
    kube.kubectl("create", "namespace", "from-snapshot");
    assertThat(refusal(() -> plugin("restore", "shop", "--into", "from-backup", TEAM)))
        .contains("from-backup");
    plugin("restore", "shop", "--at", afterBackup, "--into", "from-backup");
    plugin("restore", "shop", "--at", afterSnapshot, "--into", "from-snapshot");
    for (String namespace : List.of("from-backup", "from-snapshot")) {
      assertThat(kubectlIn(namespace, "get", "pvc", "-l", "app=db", "-o", "name").lines())
          .hasSize(2);
      deploy(namespace);
    }
    awaitRows("from-backup", "backed-up", "backed-up");
    awaitRows("from-snapshot", "snapshot", "snapshot");
    awaitRows("shop", "latest", "latest");
  }

  private void aTeamRewindsAndUndoesIt(String time) throws Exception {
    assertThat(refusal(() -> plugin("restore", "shop", "--at", time, TEAM)))
        .contains("db-0", "--yes");
    String output =
        withPlugin(
            "kubectl ashlar restore shop -l app=db --at %s --yes %s 2>&1".formatted(time, TEAM));
    System.out.println(output);
    awaitRows("shop", "snapshot", "latest");
    String undo =
        Pattern.compile("To undo this: (.*)")
            .matcher(output)
            .results()
            .findFirst()
            .orElseThrow()
            .group(1);
    withPlugin(undo + " --yes " + TEAM.replace("--as", "--as-user"));
    awaitRows("shop", "latest", "latest");
  }

  private void anInterruptedRestoreFromBackupsContinues(String time) throws Exception {
    plugin("restore", "shop", "--at", time, "--yes", "--no-wait", TEAM);
    kube.kubectl("delete", leader(), "--wait=false");
    awaitRows("shop", "backed-up", "backed-up");
    await(
        "the former volumes are in the trash",
        () -> ashlarJson("trash", "list").path("items").size() == 3);
  }

  private void deploy(String namespace) throws Exception {
    kube.apply(
        CLAIM.formatted("data", namespace, "db")
            + CLAIM.formatted("wal", namespace, "db")
            + CLAIM.formatted("uploads", namespace, "web")
            + """
            ---
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: db, namespace: %s}
            spec:
              selector: {matchLabels: {app: db}}
              template:
                metadata: {labels: {app: db}}
                spec:
                  terminationGracePeriodSeconds: 1
                  containers:
                    - name: db
                      image: busybox:stable
                      command: [sleep, 1d]
                      volumeMounts:
                        - {name: data, mountPath: /data}
                        - {name: wal, mountPath: /wal}
                        - {name: uploads, mountPath: /uploads}
                  volumes:
                    - {name: data, persistentVolumeClaim: {claimName: data}}
                    - {name: wal, persistentVolumeClaim: {claimName: wal}}
                    - {name: uploads, persistentVolumeClaim: {claimName: uploads}}
            """
                .formatted(namespace));
  }

  private void addTeam() throws Exception {
    kubectlIn("shop", "create", "serviceaccount", "team");
    kubectlIn(
        "shop",
        "create",
        "rolebinding",
        "team",
        "--clusterrole=edit",
        "--serviceaccount=shop:team");
    kube.kubectl(
        "create",
        "clusterrolebinding",
        "team",
        "--clusterrole=ashlar-tenant",
        "--serviceaccount=shop:team");
  }

  private String inPod(String namespace, String script) throws Exception {
    return kubectlIn(namespace, "exec", "db-0", "--", "sh", "-ec", script);
  }

  private void write(String row) throws Exception {
    await(
        "the shop writes",
        () ->
            inPod("shop", "echo %s | tee /data/row /wal/row /uploads/row; sync".formatted(row))
                .equals(row));
  }

  private void awaitRows(String namespace, String database, String uploads) throws Exception {
    List<String> rows = List.of(database, database, uploads);
    await(
        namespace + " has " + rows,
        () ->
            inPod(namespace, "cat /data/row /wal/row /uploads/row").lines().toList().equals(rows));
  }
}
