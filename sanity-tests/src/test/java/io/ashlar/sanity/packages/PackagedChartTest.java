package io.ashlar.sanity.packages;

import static io.ashlar.sanity.fixture.Checkout.TOP;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.cluster.Commands;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The chart archive is written without Helm, so Helm has to confirm it. */
@Tag("server")
final class PackagedChartTest {
  private static final String IMAGE = "localhost:5000/ashlar:1@sha256:" + "0".repeat(64);

  @Test
  void rendersLikeItsSourceWithAnImagePinnedByDigest() throws Exception {
    Path chart = Inputs.path("chart");
    Path source = TOP.resolve("deploy/helm/ashlar");
    assertThat(render(chart))
        .contains("kind: CustomResourceDefinition", "image: " + IMAGE)
        .isEqualTo(render(source, "--set=image.architectures={" + packagedBeside(chart) + "}"));
  }

  /** The architectures that have an image among the packages. */
  private static String packagedBeside(Path chart) {
    String name = chart.getFileName().toString().replace(".tgz", "");
    return Stream.of("amd64", "arm64")
        .filter(each -> Files.exists(chart.resolveSibling(name + "-image-" + each + ".tar")))
        .collect(Collectors.joining(","));
  }

  private static String render(Path chart, String... flags) throws Exception {
    Stream<String> command =
        Stream.of(
            Inputs.helm().toString(),
            "template",
            "ashlar",
            chart.toString(),
            "--include-crds",
            "--kube-version=1.32.0",
            "--set=image.name=" + IMAGE);
    return Commands.run(60, Stream.concat(command, Stream.of(flags)).toList());
  }
}
