package io.ashlar.sanity.kubernetes;

import static io.ashlar.sanity.fixture.Checkout.run;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.sanity.cluster.Beside;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The accidents in which a machine or a disk dies or fills up. */
@NeedsMachines("powers nodes off")
final class MachineAccidentsTest extends AccidentScenario {
  private static final String NEW_DISK = "/dev/disk/by-id/nvme-example";
  private static final String POOL_FILE = "/var/lib/ashlar/disk";

  private final List<String> devices = new ArrayList<>();

  @AfterEach
  void detachDevices() throws Exception {
    for (String device : devices) {
      run("losetup", "--detach", device);
    }
  }

  @Test
  void thePrintedCommandsBringTheDataBack() throws Exception {
    // As in "Prepare for production": status warns until the key is saved.
    terminal.run("kubectl ashlar cluster recovery-kit ashlar-kit.yaml");
    terminal.run("kubectl ashlar cluster recovery-kit --check ashlar-kit.yaml");
    assertThat(ashlarJson("status").at("/capacity/classes/0/nodes").asInt())
        .as("the nodes whose pools count as capacity, which a compute-only node's does not")
        .isEqualTo(Kube.NODES.size());
    deadNode();
    deadNodeWithGoodDisks();
    String node = copiesOfData().getFirst();
    deadDisk(node);
    fullPool(node);
    assertEveryCommandRan();
    closeShop();
  }

  private void deadNode() throws Exception {
    String node = nodeOfPod();
    ManualSection page = section("A dead node").with("node1", node);
    assertThat(copiesOfData()).containsExactlyInAnyOrderElementsOf(Kube.NODES);
    addOrder();
    kube.machine("poweroff", node);
    await("the pod runs elsewhere", () -> !nodeOfPod().equals(node));
    assertShopHas(1001);

    assertThat(terminal.run(page.next("volume list"))).contains("shop/data");
    terminal.run(page.next("delete node"));
    // The other nodes have a replica each, so the rebuild needs a new machine.
    joinNewMachine(node);
    awaitThreeReplicas();
    assertShopHas(1001);
  }

  private void joinNewMachine(String node) throws Exception {
    kube.machine("wipe", node);
    kube.machine("start", node);
    installation.awaitReady();
  }

  private void awaitThreeReplicas() throws Exception {
    await("three replicas", () -> copiesOfData().size() == 3);
    awaitHealthy();
  }

  private void deadNodeWithGoodDisks() throws Exception {
    inShop("label", "pvc/data", "ashlar.io/replicas=0");
    await("one replica is left", () -> copiesOfData().size() == 1);
    String node = copiesOfData().getFirst();
    String spare = nodesOtherThan(node).getFirst();
    drainAndRemove(spare);
    await("the spare is forgotten", () -> !ashlar("node", "list").contains(spare));
    assertShopHas(1001);
    ManualSection page =
        section("A dead node with good disks").with("node1", node).with("node4", spare);
    addOrder();
    kube.machine("poweroff", node);

    Files.createDirectories(kube.onNode(spare, POOL_FILE).getParent());
    run("cp", kube.onNode(node, POOL_FILE).toString(), kube.onNode(spare, POOL_FILE).toString());
    kube.machine("start", spare);
    String adopt = page.next("node adopt");
    await("status advises the adoption", () -> status().contains("node adopt"));
    assertThat(terminal.run("kubectl ashlar status || true")).contains(adopt);
    terminal.run(adopt);
    await("the volume recovers", () -> status().startsWith("OK"));
    terminal.run(page.next("status"));
    assertShopHas(1002);

    kube.kubectl("delete", "node", node);
    joinNewMachine(node);
    inShop("label", "pvc/data", "ashlar.io/replicas=2", "--overwrite");
    awaitThreeReplicas();
  }

  /** Fills the small disk that has replaced the dead one. The drained pool file is no help. */
  private void fullPool(String node) throws Exception {
    ManualSection page = section("A full pool").with("node1", node).with(NEW_DISK, newDevice("6G"));
    for (String other : nodesOtherThan(node)) {
      ashlar("node", "cordon", other); // or the filler's replica would go to a larger pool
    }
    startFiller(node);
    FutureTask<Void> waiting = Beside.begin(() -> fill(2500));
    await("status reports waiting writes", () -> status().contains("OutOfSpace"));
    await("status names the pool", () -> status().matches("(?is).*" + node + "[^\n]* full.*"));

    terminal.run(page.next("node list"));
    terminal.run(page.next("disk add"));
    terminal.run(page.next("snapshot list"));
    waiting.get();
    assertShopHas(1003);
  }

  /** A file cannot be made to fail, so the node's data first moves to a device. */
  private void deadDisk(String node) throws Exception {
    String device = newDevice("6G");
    ashlar("disk", "add", "--node", node, device);
    String id = diskId(node, device);
    ashlar("disk", "drain", "--node", node, diskId(node, POOL_FILE));
    assertThat(copiesOfData()).contains(node);
    // A dead NVMe device has no capacity.
    run("truncate", "--size=0", backingFile(0).toString());
    run("losetup", "--set-capacity", device);
    addOrder();
    await("status names the disk", () -> status().contains(id));
    ManualSection page =
        section("A dead disk")
            .with("node1", node)
            .with(NEW_DISK, newDevice("2G"))
            .with("c81e77a0943d6b15", id);

    assertThat(terminal.run(page.next("disk list"))).containsPattern(id + ".*failed");
    terminal.run(page.next("disk add"));
    terminal.run(page.next("disk remove"));
    awaitHealthy();
    await("the finding ends", () -> !status().contains(id));
    assertShopHas(1003);
  }

  private void startFiller(String node) throws Exception {
    kube.apply(
        claim("filler", "4Gi", "{ashlar.io/replicas: '0', ashlar.io/keep-deleted: '0'}")
            + """
            ---
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: filler, namespace: shop}
            spec:
              selector: {matchLabels: {app: filler}}
              template:
                metadata: {labels: {app: filler}}
                spec:
                  nodeSelector: {kubernetes.io/hostname: %s}
                  terminationGracePeriodSeconds: 0
                  containers:
                    - name: filler
                      image: busybox:stable
                      command: [sleep, infinity]
                      volumeMounts: [{name: data, mountPath: /data}]
                  volumes: [{name: data, persistentVolumeClaim: {claimName: filler}}]
            """
                .formatted(node));
    inShop("rollout", "status", "deployment/filler");
  }

  private String fill(int mebibytes) throws Exception {
    String write =
        "dd if=/dev/urandom of=/data/%1$d bs=1M count=%1$d oflag=direct conv=fsync"
            .formatted(mebibytes);
    return inShop("exec", "deployment/filler", "--", "sh", "-c", write);
  }

  private String newDevice(String size) throws Exception {
    String file = backingFile(devices.size()).toString();
    run("truncate", "--size=" + size, file);
    devices.add(run("losetup", "--find", "--show", file));
    return devices.getLast();
  }

  private Path backingFile(int index) {
    return offsite.resolve("disk" + index);
  }

  private String diskId(String node, String path) throws Exception {
    for (JsonNode disk : ashlarJson("disk", "list", "--node", node).findParents("path")) {
      if (disk.path("path").asText().equals(path)) {
        return disk.path("id").asText();
      }
    }
    throw new AssertionError(node + " has no disk " + path);
  }

  private String nodeOfPod() throws Exception {
    return inShop("get", "pod/web-0", "-o", "jsonpath={.spec.nodeName}");
  }

  private String dataVolume() throws Exception {
    return inShop("get", "pvc/data", "-o", "jsonpath={.spec.volumeName}");
  }

  private List<String> copiesOfData() throws Exception {
    return volumes.nodesOfCopies(dataVolume());
  }

  private void awaitHealthy() throws Exception {
    awaitState(dataVolume(), "Healthy");
  }

  private String status() throws Exception {
    return ashlar("status");
  }
}
