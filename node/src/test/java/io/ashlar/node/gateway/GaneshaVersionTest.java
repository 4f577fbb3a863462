package io.ashlar.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.model.VolumeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class GaneshaVersionTest {
  private static String config(String release) throws IOException {
    return GaneshaConfig.of(
        new VolumeId("v"),
        Path.of("/e"),
        Path.of("/r"),
        "none",
        GaneshaVersion.parse("NFS-Ganesha Release = " + release + "\n"));
  }

  @Test
  void version3IsRefused() {
    assertThatThrownBy(() -> config("V3.5")).hasMessageContaining("install version 4 or newer");
  }

  @Test
  void onlyVersionsThatMayKnowItGetTheIoFlusherOption() throws IOException {
    assertThat(config("V4.3")).doesNotContain("Io_Flusher");
    for (String release : List.of("V6.5", "V9.14", "V10-dev.2", "custom", "V99999999999")) {
      assertThat(config(release)).contains("Allow_Set_Io_Flusher_Fail = true;");
    }
  }
}
