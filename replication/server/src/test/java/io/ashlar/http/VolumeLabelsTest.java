package io.ashlar.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.http.VolumeLabels.Claim;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class VolumeLabelsTest {
  @Test
  void labelsOnlyTheSeriesOfVolumesWithAClaim() {
    String template =
        """
        # TYPE ashlar_volume_io_seconds histogram
        ashlar_volume_io_seconds_bucket{kind="read",volume="a"@,le="+Inf"} 3
        ashlar_replica_stored_bytes{volume="a"@} 1.0
        ashlar_replica_stored_bytes{volume="b"} 1.0
        ashlar_backup_age_seconds{claim="db",namespace="shop",volume="a"} 5.0
        """;
    String labelled =
        VolumeLabels.add(
            template.replace("@", ""),
            id -> Optional.of(new Claim("shop", "db")).filter(_ -> id.equals("a")));
    assertThat(labelled).isEqualTo(template.replace("@", ",namespace=\"shop\",claim=\"db\""));
  }

  @Test
  void escapesValues() {
    assertThat(
            VolumeLabels.add(
                "ashlar_volume_healthy{volume=\"a\"} 1",
                _ -> Optional.of(new Claim("$1\\", "\"\n"))))
        .isEqualTo("ashlar_volume_healthy{volume=\"a\",namespace=\"$1\\\\\",claim=\"\\\"\\n\"} 1");
  }
}
