package io.ashlar.controller.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whether a pod of 250m and 512Mi fits on a node with one core, 2Gi and three pods. */
final class NodeCapacityTest {
  private static final KubernetesSerialization YAML = new KubernetesSerialization();
  private static final Node NODE =
      YAML.unmarshal("status: {allocatable: {cpu: '1', memory: 2Gi, pods: '3'}}", Node.class);
  private static final Pod WANTED =
      pod("containers: [{name: a, resources: {requests: {cpu: 250m, memory: 512Mi}}}]", "");

  private static Pod pod(String spec, String status) {
    return YAML.unmarshal("spec: {%s}\nstatus: {%s}".formatted(spec, status), Pod.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | containers: [{name: a, resources: {requests: {cpu: 750m, memory: 1536Mi}}}] |
          false | containers: [{name: a, resources: {requests: {cpu: 751m}}}] |
          false | containers: [{name: a, resources: {requests: {memory: 1.7G}}}] |
          true  | containers: [{name: a, resources: {requests: {example.com/gpu: 1}}}] |
          true  | containers: [{name: a, resources: {requests: {cpu: 1}}}] | phase: Succeeded
          false | containers: [{name: a}], initContainers: [{name: i, resources: {requests: {cpu: 800m}}}] |
          true  | containers: [{name: a, resources: {requests: {cpu: 500m}}}], initContainers: [{name: i, resources: {requests: {cpu: 500m}}}] |
          false | containers: [{name: a, resources: {requests: {cpu: 500m}}}], initContainers: [{name: i, restartPolicy: Always, resources: {requests: {cpu: 500m}}}] |
          false | containers: [{name: a}], resources: {requests: {cpu: 800m}} |
          false | containers: [{name: a, resources: {requests: {cpu: 700m}}}], overhead: {cpu: 100m} |
          false | containers: [{name: a}] | containerStatuses: [{name: a, resources: {requests: {cpu: 800m}}}]
          """)
  void besideAnotherPod(boolean fits, String spec, String status) {
    Pod other = pod(spec, status == null ? "" : status);
    assertThat(NodeCapacity.fits(WANTED, NODE, List.of(other))).isEqualTo(fits);
  }

  @Test
  void atThePodLimit() {
    Pod small = pod("containers: [{name: a}]", "");
    assertThat(NodeCapacity.fits(WANTED, NODE, Collections.nCopies(2, small))).isTrue();
    assertThat(NodeCapacity.fits(WANTED, NODE, Collections.nCopies(3, small))).isFalse();
  }
}
