package io.ashlar.sanity.packages;

import static io.ashlar.sanity.fixture.Checkout.TOP;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.sanity.cluster.Commands;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The packages' SBOMs, licence texts and package database match their content. */
@Tag("server")
final class InventoryTest {
  @TempDir Path root;

  @Test
  void theTarballListsEveryThirdPartyJarWithItsLicence() throws Exception {
    Commands.run(
        120,
        List.of(
            "tar",
            "-xf",
            Inputs.path("tarball").toString(),
            "--strip-components=1",
            "--directory=" + root));
    List<JsonNode> libraries = components("sbom.cdx.json", "maven");

    assertThat(root.resolve("lib").toFile().list())
        .filteredOn(it ->
            it.endsWith(".jar")
                && !it.matches(
                    "(backup|cli|common|controller|csi-proto|engine|node|picocli|server)-[0-9.]+jar"))
        .isNotEmpty()
        .allMatch(jar ->
            libraries.stream()
                .anyMatch(it ->
                    jar.startsWith(it.path("name").asText() + "-" + it.path("version").asText())));
    for (JsonNode library : libraries) {
      String name = library.path("purl").asText().replaceAll(".*/(.*)/(.*)@.*", "$1.$2");
      assertThat(root.resolve("licenses/" + name)).isNotEmptyDirectory();
    }
    assertThat(components("sbom.cdx.json", "npm"))
        .extracting(it -> it.path("name").asText())
        .contains("preact")
        .doesNotContain("esbuild");
    assertThat(components("sbom.cdx.json", "deb")).isEmpty();
  }

  @Test
  void dpkgReadsThePackagesOfTheImagesSbom() throws Exception {
    Commands.run(
        120,
        List.of(
            TOP + "/deploy/dev/lib/unpack-image",
            Inputs.path("image").toString(),
            root.toString()));
    List<String> installed =
        Commands.run(
                60,
                List.of(
                    "dpkg-query", "--admindir=" + root + "/var/lib/dpkg", "-Wf", "${Package}\n"))
            .lines()
            .toList();

    assertThat(installed)
        .contains("libc6", "e2fsprogs", "nfs-ganesha-vfs")
        .allSatisfy(
            it -> assertThat(root.resolve("usr/share/doc/" + it + "/copyright")).isNotEmptyFile());
    assertThat(components("usr/share/sbom/ashlar.cdx.json", "deb"))
        .extracting(it -> it.path("name").asText())
        .containsExactlyInAnyOrderElementsOf(installed);
  }

  private List<JsonNode> components(String sbom, String type) throws Exception {
    return new ObjectMapper()
        .readTree(root.resolve(sbom).toFile())
        .path("components")
        .valueStream()
        .filter(it -> it.path("purl").asText().startsWith("pkg:" + type))
        .toList();
  }
}
