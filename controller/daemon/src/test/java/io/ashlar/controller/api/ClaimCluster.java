package io.ashlar.controller.api;

import static io.ashlar.testing.Eventually.await;

import io.ashlar.controller.FakeMover;
import io.ashlar.controller.FakeNode;
import io.ashlar.controller.csi.CsiRequests;
import io.ashlar.controller.metadata.kubernetes.InstalledChart;
import io.ashlar.csi.v1.CreateVolumeRequest;
import io.ashlar.csi.v1.Volume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * A controller with the chart's account on a real API server, a fake node, and the encrypted target
 * offsite. This class does the work of the provisioner and of Kubernetes' volume binder.
 */
final class ClaimCluster implements AutoCloseable {
  final InstalledChart chart;
  final SecuredCluster api;
  final FakeMover mover;
  private int volumes;

  ClaimCluster(Path folder, String... serverOptions) throws Exception {
    chart = new InstalledChart(folder, serverOptions);
    try {
      api = new SecuredCluster(folder, Optional.of(chart.controller));
      chart.create("default", "apiVersion: v1\nkind: Node\nmetadata: {name: node-1}");
      FakeNode node = api.cluster.addNode("node-1", 64);
      node.witnessesStoreAge = true;
      mover = node.enableMover();
      await(() ->
          api.send(
                      SecuredCluster.User.ADMIN,
                      "PUT /backup-targets/offsite {'url':'file:///backup','encrypted':true}")
                  .status()
              < 300);
      awaitState("/backup-targets/offsite", "available");
    } catch (Exception | AssertionError failed) {
      chart.close();
      throw failed;
    }
  }

  void awaitState(String path, String state) throws Exception {
    await(() -> {
      Thread.sleep(100);
      return api.admin("GET " + path).text("state").equals(state);
    });
  }

  /** Creates the claim again, and returns the provisioner's request for it. */
  CreateVolumeRequest.Builder request(String namespace, String claim, String mode, int mebibytes) {
    remove(claim(namespace, claim));
    String name = "pvc-" + ++volumes;
    chart.create(
        namespace,
        """
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: %s}
        spec: {volumeName: %s, volumeMode: %s, storageClassName: ashlar, accessModes: [ReadWriteOnce], resources: {requests: {storage: %dMi}}}
        """
            .formatted(claim, name, mode, mebibytes));
    return CsiRequests.volumeNamed(name)
        .setVolumeCapabilities(
            0, mode.equals("Block") ? CsiRequests.block() : CsiRequests.mount(""))
        .setCapacityRange(CsiRequests.range(mebibytes * CsiRequests.MIB, 0))
        .putParameters("ashlar.io/replicas", "0")
        .putParameters("ashlar.io/keep-deleted", "1h")
        .putParameters("csi.storage.k8s.io/pvc/namespace", namespace)
        .putParameters("csi.storage.k8s.io/pvc/name", claim);
  }

  Volume create(CreateVolumeRequest.Builder request) {
    return api.cluster.csi(Duration.ofMinutes(1)).createVolume(request.build()).getVolume();
  }

  /** Returns the id of the bound volume. */
  String provision(String namespace, String claim, String mode, int mebibytes) throws Exception {
    CreateVolumeRequest.Builder request = request(namespace, claim, mode, mebibytes);
    String id = create(request).getVolumeId();
    chart
        .controller
        .resource(
            """
            apiVersion: v1
            kind: PersistentVolume
            metadata: {name: %s}
            spec:
              volumeMode: %s
              storageClassName: ashlar
              accessModes: [ReadWriteOnce]
              capacity: {storage: %dMi}
              csi: {driver: csi.ashlar.io, volumeHandle: %s}
              claimRef: {namespace: %s, name: %s, uid: %s}
            """
                .formatted(
                    request.getName(),
                    mode,
                    mebibytes,
                    id,
                    namespace,
                    claim,
                    claim(namespace, claim).get().getMetadata().getUid()))
        .create();
    await(() ->
        api.send(SecuredCluster.User.ADMIN, "GET /volumes/" + namespace + ":" + claim).status()
            == 200);
    return id;
  }

  /** Returns the backup's id. */
  String backUp(String name, String volume) throws Exception {
    String id =
        api.admin(
                "POST /backups {'name':'%s','target':'offsite','volumes':['%s']}"
                    .formatted(name, volume))
            .json()
            .at("/items/0/id")
            .asText();
    awaitState("/backups/" + id, "ready");
    return id;
  }

  /** Its volume goes to the trash, after one use: restore-from passes over a blank volume. */
  void delete(String namespace, String claim, String volume) {
    boolean block = claim(namespace, claim).get().getSpec().getVolumeMode().equals("Block");
    var csi = api.cluster.csi(Duration.ofMinutes(1));
    csi.controllerPublishVolume(
        CsiRequests.publish(volume, "node-1").toBuilder()
            .setVolumeCapability(block ? CsiRequests.block() : CsiRequests.mount(""))
            .build());
    csi.controllerUnpublishVolume(CsiRequests.unpublish(volume, "node-1"));
    String name = claim(namespace, claim).get().getSpec().getVolumeName();
    remove(claim(namespace, claim));
    csi.deleteVolume(CsiRequests.delete(volume));
    remove(chart.admin.persistentVolumes().withName(name));
  }

  Resource<PersistentVolumeClaim> claim(String namespace, String name) {
    return chart.admin.persistentVolumeClaims().inNamespace(namespace).withName(name);
  }

  private static void remove(Resource<?> object) {
    if (object.get() != null) {
      object.patch(PatchContext.of(PatchType.JSON_MERGE), "{\"metadata\":{\"finalizers\":null}}");
      object.delete();
    }
  }

  @Override
  public void close() {
    try (chart) {
      api.close();
    }
  }
}
