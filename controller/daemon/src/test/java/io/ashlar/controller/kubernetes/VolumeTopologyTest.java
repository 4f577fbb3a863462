package io.ashlar.controller.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.NodeId;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class VolumeTopologyTest {
  private static final NodeId NODE = new NodeId("node1");

  private static VolumeTopology of(String spec) {
    return VolumeTopology.of(
        new KubernetesSerialization().unmarshal("spec: " + spec, PersistentVolume.class));
  }

  private static VolumeTopology confined(String kind, String key) {
    return of(
        "{nodeAffinity: {required: {nodeSelectorTerms: [{%s: [{key: %s, operator: In, values: [node1]}]}]}}}"
            .formatted(kind, key));
  }

  @Test
  void aZonalDiskFollowsWithinItsZone() {
    String key = "topology.ebs.csi.aws.com/zone";
    VolumeTopology disk = confined("matchExpressions", key);
    assertThat(disk.portable()).isTrue();
    assertThat(disk.suits(NODE, Map.of(key, "node1"))).isTrue();
    assertThat(disk.suits(NODE, Map.of(key, "other"))).isFalse();
    assertThat(disk.suits(NODE, Map.of())).isFalse();
  }

  @Test
  void aDiskThatMayBeLocalIsNotReliedOn() {
    assertThat(confined("matchExpressions", "kubernetes.io/hostname").portable()).isFalse();
    assertThat(confined("matchExpressions", "topology.example.com/node").portable()).isFalse();
    assertThat(of("{hostPath: {path: /dev/sdb}}").portable()).isFalse();
    VolumeTopology named = confined("matchFields", "metadata.name");
    assertThat(named.portable()).isFalse();
    assertThat(named.suits(NODE, Map.of())).isTrue();
    assertThat(named.suits(new NodeId("node2"), Map.of())).isFalse();
  }

  @Test
  void aDiskWithoutAffinitySuitsEveryNode() {
    VolumeTopology disk = of("{csi: {driver: san.example.com, volumeHandle: one}}");
    assertThat(disk.portable()).isTrue();
    assertThat(disk.suits(NODE, Map.of())).isTrue();
  }

  @Test
  void aDiskTypeOfGkeNamesNoMachine() {
    assertThat(confined("matchExpressions", "disk-type.gke.io/pd-balanced").portable()).isTrue();
  }
}
