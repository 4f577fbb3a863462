package io.ashlar.controller.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.platform.ClaimSize;
import io.ashlar.controller.state.RefusedException;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.StatusBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClaimRequestsTest {
  private static final PersistentVolumeClaim CLAIM =
      new KubernetesSerialization()
          .unmarshal(
              """
              apiVersion: v1
              kind: PersistentVolumeClaim
              metadata: {namespace: shop, name: data, resourceVersion: "7"}
              spec: {futureField: kept, resources: {requests: {storage: 1G}}}
              status: {capacity: {storage: 954Mi}}
              """);

  @Test
  void onlyTheRequestChanges() {
    assertThat(ClaimRequests.sizeOf(CLAIM))
        .isEqualTo(new ClaimSize("shop", "data", "7", 1_000_000_000, 954L << 20));
    PersistentVolumeClaim raised = ClaimRequests.requesting(CLAIM, 2L << 30);
    assertThat(ClaimRequests.sizeOf(raised))
        .isEqualTo(new ClaimSize("shop", "data", "7", 2L << 30, 954L << 20));
    assertThat(raised.getSpec().getAdditionalProperties()).containsKey("futureField");
  }

  @ParameterizedTest
  @CsvSource({
    "403,is forbidden: exceeded quota: storage,SIZE",
    "403,maximum storage usage per PersistentVolumeClaim is 2Gi,SIZE",
    "403,the storageclass that provisions the pvc must support resize,WRONG_STATE",
    "409,the object has been modified,STALE",
    "503,100% down,UNREACHABLE"
  })
  void refusalsAreToldApart(int code, String message, RefusedException.Kind kind) {
    RefusedException refusal =
        ClaimRequests.refusal(
            new KubernetesClientException(
                new StatusBuilder().withCode(code).withMessage(message).build()));
    assertThat(refusal.kind()).isEqualTo(kind);
    assertThat(refusal).hasMessage(message);
  }
}
