package io.ashlar.controller.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.Membership;
import org.junit.jupiter.api.Test;

/** What earlier controllers have written is read: whatever came since has to be allowed to lack. */
final class OlderRecordsTest {
  @Test
  void fieldsThatCameLaterMayLack() {
    Membership membership =
        new RecordCodec<>(Membership.class)
            .read("{\"lineage\":1,\"epoch\":2,\"generation\":3,\"settled\":4,\"members\":[]}");
    assertThat(membership.rollback()).isZero();
    ContentSource source =
        new RecordCodec<>(ContentSource.class)
            .read("{\"volume\":\"vol-a\",\"snapshot\":3,\"origins\":[]}");
    assertThat(source.snapshot()).isEqualTo(3);
    assertThat(source.needed()).isFalse();
    VolumeSnapshot snapshot =
        new RecordCodec<>(VolumeSnapshot.class)
            .read(
                "{\"number\":1,\"name\":\"a\",\"sizeBytes\":1,\"createdMillis\":1,"
                    + "\"format\":\"FORMATTED\",\"fsType\":\"ext4\",\"coordinator\":1}");
    assertThat(snapshot.hidden()).isFalse();
    assertThat(snapshot.isOfGroup()).isFalse();
  }
}
