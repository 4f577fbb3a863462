package io.ashlar.controller.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PrePullMainTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          null | phase: Pending                         | true
          null | conditions: [{reason: Unschedulable}]  | false
          up   | phase: Pending                         | true
          up   | containerStatuses: [{imageID: ""}]     | true
          up   | containerStatuses: [{imageID: sha256}] | false
          up   | phase: Failed                          | false
          down | phase: Pending                         | false
          """)
  void onlyAPodThatCanStillPullIsAwaited(String node, String status, boolean awaited) {
    Pod pod =
        new KubernetesSerialization()
            .unmarshal("spec: {nodeName: %s}\nstatus: {%s}".formatted(node, status), Pod.class);
    assertThat(PrePullMain.isPulling(pod, "up"::equals)).isEqualTo(awaited);
  }
}
