package io.ashlar.sanity.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;

/** Base of the scenarios whose pods run on the {@link GuestWorker}. */
@NeedsMachines("uses an emulated node")
abstract class RealNodeScenario extends KubernetesScenario {

  final GuestWorker guest = new GuestWorker(kube);

  /**
   * Installs the chart, with the controllers on the other nodes.
   *
   * @param cold whether the guest's daemon starts without a cache, and so begins to record one
   */
  final void install(boolean cold) throws Exception {
    if (kube.field("daemonset/ashlar-node", ".metadata.name").isEmpty()) {
      kube.machine("start", GuestWorker.NAME);
      kube.kubectl("label", "node", "worker1", "worker2", "cpu=native", "storage=ashlar");
      kube.helm("install", "ashlar", kube.top() + "/deploy/helm/ashlar", "--set", values());
      guest.powerOn();
      guest.run("install -d -m 777 /var/log/ashlar-acks");
      if (!cold) {
        guest.copyStartUpCache();
      }
      await("the guest has joined", () -> isReady(GuestWorker.NAME));
      kube.kubectl("label", "node", GuestWorker.NAME, "storage=ashlar");
    }
    installation.awaitReady();
  }

  private static String values() {
    List<String> values =
        new ArrayList<>(
            List.of(
                "pool.fileSize=2G",
                "storageClass.replicas=1",
                "controller.nodeSelector.cpu=native",
                "node.nodeSelector.storage=ashlar",
                "node.busyPolling=false"));
    Map<String, String> variables = new TreeMap<>(GuestWorker.JVM_SETTINGS);
    variables.put("ASHLAR_RECORD_AFTER", "20s");
    int index = 0;
    for (var variable : variables.entrySet()) {
      values.add(
          "node.extraEnv[%1$d].name=%2$s,node.extraEnv[%1$d].value=%3$s"
              .formatted(index++, variable.getKey(), variable.getValue()));
    }
    return String.join(",", values);
  }

  /** A class whose first replica goes to the pod's node. Parameters are YAML. */
  final void createClass(String name, String parameters) throws Exception {
    kube.apply(
        """
        apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata: {name: %s}
        provisioner: csi.ashlar.io
        parameters: {%s}
        allowVolumeExpansion: true
        volumeBindingMode: WaitForFirstConsumer
        """
            .formatted(name, parameters));
  }

  final Writer writer(String name, boolean block) {
    return new Writer(kube, name, block).onEmulated(GuestWorker.NAME);
  }

  final void requireSelectedFrontEnd(Writer writer) throws Exception {
    assertThat(guest.device(volumes.id(writer.volume()))).startsWith(guest.expectedFrontEnd());
  }

  @AfterEach
  final void kernelIsSound() throws Exception {
    guest.requireSoundKernel();
  }
}
