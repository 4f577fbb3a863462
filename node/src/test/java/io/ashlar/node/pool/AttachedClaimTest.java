package io.ashlar.node.pool;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AttachedClaimTest {
  @TempDir Path claims;
  @TempDir Path byNumber;

  @BeforeEach
  void attach() throws IOException {
    Files.createSymbolicLink(byNumber.resolve("259:3"), Path.of("../../block/nvme1n1"));
  }

  private Optional<AttachedClaim> find() throws IOException {
    return AttachedClaim.find(claims, byNumber, Path.of("/dev"));
  }

  @Test
  void anAnnouncementNamesTheDeviceOnlyWhileItsHolderRenewsIt() throws IOException {
    Path file = Files.writeString(claims.resolve("pool-0.device"), "259:3\n");
    assertThat(find()).contains(new AttachedClaim(claims, "pool-0", Path.of("/dev/nvme1n1")));

    Files.setLastModifiedTime(file, FileTime.from(Instant.now().minusSeconds(60)));
    assertThat(find()).isEmpty();
  }

  @Test
  void aMissingDirectoryOrDeviceIsNoClaim() throws IOException {
    assertThat(AttachedClaim.find(claims.resolve("none"), byNumber, Path.of("/dev"))).isEmpty();
    Files.writeString(claims.resolve("pool-0.device"), "259:4");
    assertThat(find()).isEmpty();
  }

  @Test
  void noOtherTextLeadsToADevice() throws IOException {
    Random random = new Random(1);
    String alphabet = "259:3./ x";
    for (int round = 0; round < 300; round++) {
      StringBuilder text = new StringBuilder("259:3");
      text.insert(random.nextInt(6), alphabet.charAt(random.nextInt(alphabet.length())));
      Files.writeString(claims.resolve("pool-0.device"), text);
      assertThat(find().isPresent())
          .as("'%s'", text)
          .isEqualTo(text.toString().strip().equals("259:3"));
    }
  }
}
