package io.ashlar.controller.metadata.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.state.VolumeUsage;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class UsageTextTest {
  private static final long GIB = 1L << 30;
  private final UsageText text = new UsageText();

  /** Returns the rewritten keys, and mirrors each write back. */
  private List<String> refresh(Map<String, VolumeUsage> samples) {
    List<String> written = new ArrayList<>();
    text.refresh(
        samples,
        key -> {
          GenericKubernetesResource resource = new GenericKubernetesResource();
          resource.setAdditionalProperty("status", text.of(key));
          text.seen(key, resource);
          written.add(key);
        });
    return written;
  }

  @Test
  void onlyALargeChangeIsWritten() {
    assertThat(text.of("a")).isEmpty();
    assertThat(refresh(Map.of("a", new VolumeUsage(100 * GIB + 4096, GIB * 3 / 2)))).hasSize(1);
    assertThat(refresh(Map.of("a", new VolumeUsage(104 * GIB, GIB * 3 / 2)))).isEmpty();
    assertThat(text.of("a")).containsEntry("used", "100Gi").containsEntry("stored", "1536Mi");
    assertThat(refresh(Map.of("a", new VolumeUsage(104 * GIB, GIB)))).hasSize(1);
  }

  @Test
  void writesAreBoundedAndEndOnceAllAreShown() {
    Map<String, VolumeUsage> samples = new HashMap<>();
    for (int i = 0; i < UsageText.WRITES_PER_REFRESH + 3; i++) {
      samples.put("volume-" + i, new VolumeUsage(0, 0));
    }
    assertThat(refresh(samples)).hasSize(UsageText.WRITES_PER_REFRESH);
    assertThat(refresh(samples)).hasSize(3);
    assertThat(refresh(samples)).isEmpty();
  }

  @Test
  void aWriteThatLostItsRaceIsRepeated() {
    Map<String, VolumeUsage> samples = Map.of("a", new VolumeUsage(GIB, GIB));
    text.refresh(samples, _ -> {});
    assertThat(refresh(samples)).containsExactly("a");
  }
}
