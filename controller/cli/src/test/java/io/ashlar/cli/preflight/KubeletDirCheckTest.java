package io.ashlar.cli.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KubeletDirCheckTest {
  @ParameterizedTest
  @CsvSource({
    "v1.33.1+k0s,zone,/var/lib/k0s/kubelet",
    "v1.33.1,microk8s.io/cluster,/var/snap/microk8s/common/var/lib/kubelet"
  })
  void aDistributionWithItsOwnDirectoryNeedsTheValue(
      String version, String label, String directory) {
    ObjectNode node = new ObjectMapper().createObjectNode();
    Path usual = Path.of(KubeletDirCheck.USUAL);
    assertThat(KubeletDirCheck.of(List.of(node), usual).result()).isEqualTo(Check.Result.ok);

    node.withObject("/status/nodeInfo").put("kubeletVersion", version);
    node.withObject("/metadata/labels").put(label, "true");

    assertThat(KubeletDirCheck.of(List.of(node), usual).result()).isNotEqualTo(Check.Result.ok);
    assertThat(KubeletDirCheck.of(List.of(node), usual).detail()).contains(directory);
    assertThat(KubeletDirCheck.of(List.of(node), Path.of(directory + "/")).result())
        .isEqualTo(Check.Result.ok);
  }
}
