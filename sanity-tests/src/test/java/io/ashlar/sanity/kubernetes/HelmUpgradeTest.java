package io.ashlar.sanity.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.sanity.cluster.Commands;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** From the first release to this tree and back with Helm alone, under writes. */
final class HelmUpgradeTest extends KubernetesScenario {
  @Test
  void upgradesRollsBackWhileHeldAndThenRaisesTheLevel() throws Exception {
    installation.install(releaseWithImage());
    Writer writer = new Writer(kube, "upgraded", false).start("ashlar", "256Mi");
    String pod = writer.pod();
    List<String> holders = kube.pods("app.kubernetes.io/component=device-holder");

    installation.beginUpgrade("maxFeatureLevel=1");
    installation.awaitRollout();
    assertThat(ashlar("cluster", "get")).contains("1 of 2", "held");
    assertThat(kube.kubectl("get", "ashlarvolumes", "-o", "wide"))
        .as("a column of the new CRD")
        .contains("MESSAGE");

    kube.helm("rollback", "ashlar");
    installation.awaitRollout();
    assertThat(ashlar("volume", "list")).contains(writer.volume());
    await("no drain guard is left", () -> kube.pods("ashlar.io/drain-guard").isEmpty());

    List<Long> pools = poolBytes();
    installation.beginUpgrade("maxFeatureLevel=0,pool.fileSize=8G");
    installation.awaitRollout();
    await("the level has risen", () -> ashlar("cluster", "get").contains("2 of 2"));
    await(
        "every pool has grown by over 1 GiB",
        () -> Collections.min(poolBytes()) > Collections.max(pools) + (1L << 30));
    verify(writer);
    writer.verifyNoError();
    assertThat(writer.pod()).isEqualTo(pod);
    assertThat(kube.pods("app.kubernetes.io/component=device-holder")).isEqualTo(holders);
    writer.delete();
  }

  private List<Long> poolBytes() throws Exception {
    return new ObjectMapper()
        .readTree(ashlar("node", "list", "-o", "json")).findValues("totalBytes").stream()
            .map(JsonNode::asLong)
            .toList();
  }

  private Path releaseWithImage() throws Exception {
    Path tree =
        Path.of(
            Commands.run(900, List.of(kube.top().resolve("deploy/dev/lib/release").toString()))
                .lines()
                .toList()
                .getLast());
    Path image = tree.resolve("target/release-image.tar");
    if (!Files.exists(image)) {
      Path partial = tree.resolve("target/partial-image.tar");
      Commands.run(
          900,
          List.of(
              "env",
              "SOURCE_DATE_EPOCH=0",
              tree.resolve("deploy/image/build").toString(),
              partial.toString()));
      Files.move(partial, image);
    }
    kube.machine("load", "all", image.toString());
    return tree;
  }
}
