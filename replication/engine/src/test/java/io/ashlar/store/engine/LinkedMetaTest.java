package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.CloneLink;
import io.ashlar.model.CloneSource;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.Snapshot;
import io.ashlar.model.Version;
import io.ashlar.model.VolumeId;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.format.MetaCodec;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A clone's link in the replica metadata. */
final class LinkedMetaTest {
  @Test
  void everyLinkSurvivesEncoding() {
    Random random = new Random(1);
    for (int i = 0; i < 300; i++) {
      Snapshot snapshot =
          new Snapshot(
              random.nextInt(1, Snapshot.NUMBER_MAX), Version.of(random.nextInt(1 << 20), i));
      CloneLink link = List.of(CloneLink.values()).get(i % CloneLink.values().length);
      ReplicaMeta meta =
          StoreFixture.meta("v")
              .clonedFrom(new CloneSource(new VolumeId("s" + i), snapshot, link))
              .withUnclean(random.nextBoolean());

      assertThat(MetaCodec.decode(MetaCodec.encode(meta))).isEqualTo(meta);
      assertThat(LogEntry.meta(1, meta, 0, 0).flag()).isEqualTo(link != CloneLink.NONE);
    }
  }
}
