package io.ashlar.sanity.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.cluster.Commands;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The chart archive is written without Helm, so Helm has to confirm it. */
@Tag("server")
final class PackagedChartTest {
  private static final String IMAGE = "localhost:5000/ashlar:1@sha256:" + "0".repeat(64);

  @Test
  void rendersLikeItsSourceWithAnImagePinnedByDigest() throws Exception {
    assertThat(render(Inputs.path("chart")))
        .contains("kind: CustomResourceDefinition", "image: " + IMAGE)
        .isEqualTo(render(Inputs.path("top").resolve("deploy/helm/ashlar")));
  }

  private static String render(Path chart) throws Exception {
    return Commands.run(
        60,
        List.of(
            Inputs.path("helm").toString(),
            "template",
            "ashlar",
            chart.toString(),
            "--include-crds",
            "--kube-version=1.32.0",
            "--set=image.name=" + IMAGE));
  }
}
