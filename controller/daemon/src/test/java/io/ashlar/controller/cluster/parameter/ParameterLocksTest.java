package io.ashlar.controller.cluster.parameter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.controller.state.VolumeSpec;
import io.ashlar.controller.state.VolumeUse;
import io.ashlar.controller.volume.NewVolumeSettings;
import io.ashlar.controller.volume.SizeRange;
import io.ashlar.controller.volume.VolumeRequest;
import io.ashlar.model.Compression;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ParameterLocksTest {
  /** From "key=value;key=value". */
  private static Map<String, String> of(String text) {
    return text == null
        ? Map.of()
        : Stream.of(text.split(";", -1))
            .map(it -> it.split("=", 2))
            .collect(
                Collectors.toMap(
                    it -> it[0].contains("/") ? it[0] : "ashlar.io/" + it[0], it -> it[1]));
  }

  private static NewVolumeSettings create(String storageClass, String labels, String ofBackup) {
    Map<String, String> parameters = new HashMap<>(of(storageClass));
    parameters.put("csi.storage.k8s.io/pvc/name", "data");
    parameters.put("csi.storage.k8s.io/pvc/namespace", "shop");
    VolumeRequest request =
        VolumeRequest.of(
            "v", SizeRange.ANY, new VolumeUse(true, "", "SINGLE_NODE_WRITER"), parameters);
    return new NewVolumeSettings(
        (_, _) -> of(labels),
        request,
        Parameters.ofClass(parameters),
        Optional.empty(),
        of(ofBackup));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          locked=encryption;encryption=true        | encryption=off               | is locked at 'true'
          locked=replicas, iops-limit;iops-limit=50 | iops-limit=0                | locked at '50'
          locked=replicas                          | storageos.com/replicas=0     | locked at 'auto'
          locked=compression                       | storageos.com/nocompress=no  | locked at 'none'
          locked=failureMode                       | failure-tolerance=1          | locked at 'soft'
          locked=all                               | restore-from=s3              | restore-from
          locked=all                               | locked=none                  | only in a StorageClass
          replicas=2                               | locked=all                   | only in a StorageClass
          locked=replica                           | replicas=1                   | want parameter names
          """)
  void anOverrideOfALockedValueIsRefused(String storageClass, String override, String message) {
    assertThatThrownBy(() -> create(storageClass, override, null)).hasMessageContaining(message);
    assertThatThrownBy(() -> ParameterLocks.requireKeptInClass(of(storageClass), of(override)))
        .hasMessageContaining(message);
  }

  @Test
  void otherKeysAndEqualValuesPass() {
    VolumeSpec spec =
        create(
                "locked=Replicas ashlar.io/encryption;replicas=2",
                "replicas=02;compression=zstd",
                null)
            .spec(1 << 20, Optional.empty());
    assertThat(spec.compression()).isEqualTo(Compression.ZSTD);
    assertThat(spec.settings()).containsEntry("ashlar.io/locked", "encryption,replicas");
  }

  @Test
  void aBackupDoesNotOverrideALockedDefault() {
    assertThat(
            create("locked=replicas", null, "replicas=0")
                .spec(1 << 20, Optional.empty())
                .replicas())
        .isEqualTo(1);
  }
}
