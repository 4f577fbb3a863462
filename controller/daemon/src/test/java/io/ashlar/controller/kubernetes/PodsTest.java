package io.ashlar.controller.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.platform.orchestrator.Workload;
import io.ashlar.controller.state.VolumeKeys;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class PodsTest {
  private static Workload pod(String labels, String owner, String volume) {
    String yaml =
        """
        metadata: {name: p, namespace: n, labels: {%s}, ownerReferences: [%s]}
        spec: {volumes: [{name: a, persistentVolumeClaim: {claimName: ours}}, {name: ours, %s}]}
        status: {phase: Running}
        """
            .formatted(
                labels, owner.isEmpty() ? "" : "{controller: true, kind: " + owner + "}", volume);
    return Pods.workload(
            new KubernetesSerialization().unmarshal(yaml, Pod.class),
            claim -> Optional.of(VolumeKeys.newId(claim, 1)).filter(_ -> claim.endsWith("ours")))
        .orElseThrow();
  }

  @Test
  void onlyReplaceablePodsWithoutForeignStorageMayBeDeleted() {
    assertThat(pod("", "StatefulSet", "emptyDir: {}").exemption()).isEmpty();
    assertThat(pod("", "Job", "ephemeral: {}").volumes()).hasSize(2);
    assertThat(pod("", "", "emptyDir: {}").exemption()).isPresent();
    assertThat(pod("", "DaemonSet", "emptyDir: {}").exemption()).isPresent();
    for (String foreign : List.of("nfs: {}", "csi: {}", "persistentVolumeClaim: {claimName: x}")) {
      assertThat(pod("", "ReplicaSet", foreign).exemption()).as(foreign).isPresent();
    }
  }

  @Test
  void ourLabelWinsOverItsAlias() {
    String alias = "storageos.com/fenced: 'True'";
    assertThat(pod(alias, "Job", "secret: {}").fencing()).isEqualTo(Workload.Fencing.FAST);
    assertThat(pod(alias + ", ashlar.io/fenced: 'false'", "Job", "secret: {}").exemption())
        .isPresent();
  }
}
