package io.ashlar.node.frontend.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.VolumeId;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class DeviceIdTest {
  @Test
  void parsesExactlyWhatItPrints() {
    Random random = new Random(1);
    for (int round = 0; round < 500; round++) {
      DeviceId id =
          new DeviceId(
              new VolumeId("vol-" + random.nextInt()),
              random.nextLong(Long.MAX_VALUE),
              random.nextLong());
      String text = id.toString();
      assertThat(DeviceId.parse(text)).contains(id);
      assertThat(DeviceId.parse(text + ".live")).isEmpty();
      assertThat(DeviceId.parse("/" + text)).isEmpty();
      assertThat(DeviceId.parse(text.substring(0, random.nextInt(text.length())))).isEmpty();
    }
  }
}
