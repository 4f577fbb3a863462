package io.ashlar.controller.metadata.kubernetes;

import static io.ashlar.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.HostPort;
import io.ashlar.controller.kubernetes.PodPlacement;
import io.ashlar.controller.kubernetes.admission.PluginNodes;
import io.ashlar.controller.platform.access.CertificateAuthority;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A controller finds out whether the API server calls the chart's webhook. */
@Tag("server")
final class WebhookProbeTest {
  private static final String NAME = "ashlar-pod-placement";

  @Test
  void anUnreachableWebhookIsReportedUntilItIsCalled(@TempDir Path folder) throws Exception {
    var options =
        new PodPlacement.Options(HostPort.parse("127.0.0.1:0"), new PluginNodes(List.of()));
    try (InstalledChart chart = new InstalledChart(folder);
        PodPlacement placement =
            new PodPlacement(
                chart.controller,
                "ashlar",
                CertificateAuthority.create(Instant.now()),
                options,
                _ -> List.of(),
                Optional.empty())) {
      placement.publishAuthority();
      placement.probe();
      assertThat(placement.isNeverCalled()).as("after one miss").isFalse();
      await(() -> isNeverCalled(placement));

      chart.create(
          "ashlar",
          """
          apiVersion: v1
          kind: Service
          metadata: {name: %s}
          spec: {type: ExternalName, externalName: 127.0.0.1}
          """
              .formatted(NAME));
      chart
          .admin
          .admissionRegistration()
          .v1()
          .mutatingWebhookConfigurations()
          .withName(NAME)
          .patch(
              PatchContext.of(PatchType.JSON),
              "[{\"op\": \"add\", \"path\": \"/webhooks/0/clientConfig/service/port\", \"value\": %d}]"
                  .formatted(placement.server().port()));
      await(() -> !isNeverCalled(placement));
    }
  }

  private static boolean isNeverCalled(PodPlacement placement) {
    placement.probe();
    return placement.isNeverCalled();
  }
}
