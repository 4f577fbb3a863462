package io.ashlar.node.frontend.nbd;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.VolumeId;
import io.ashlar.node.frontend.driver.DeviceId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NbdIdentitiesTest {
  private static final DeviceId ID = new DeviceId(new VolumeId("vol-1"), 3, 0x1234);

  @TempDir Path folder;

  private Path disk;

  @BeforeEach
  void connectAndRecord() throws IOException {
    disk = Files.createDirectories(folder.resolve("nbd1000"));
    Files.createFile(disk.resolve("pid"));
    Files.writeString(folder.resolve("boot_id"), "first-boot\n");
    assertThat(identities().at(1000)).isEmpty();
    identities().record(1000, ID);
    assertThat(identities().at(1000)).contains(ID);
  }

  private NbdIdentities identities() {
    return new NbdIdentities(folder, folder.resolve("boot_id"), folder.resolve("records"));
  }

  @Test
  void aRecordDoesNotOutliveTheBoot() throws IOException {
    Files.writeString(folder.resolve("boot_id"), "second-boot\n");
    assertThat(identities().at(1000)).isEmpty();
  }

  @Test
  void aRecordDoesNotOutliveTheConnection() throws IOException {
    Files.move(disk.resolve("pid"), folder.resolve("keeps-the-inode"));
    assertThat(identities().at(1000)).isEmpty();
    Files.createFile(disk.resolve("pid"));
    assertThat(identities().at(1000)).isEmpty();
  }

  @Test
  void aTornRecordMatchesNothing() throws IOException {
    Path file = folder.resolve("records/nbd1000");
    String record = Files.readString(file);
    for (int length = 0; length < record.length(); length++) {
      Files.writeString(file, record.substring(0, length));
      assertThat(identities().at(1000)).isEmpty();
    }
  }

  @Test
  void theKernelsBackendOverridesARecord() throws IOException {
    Files.writeString(disk.resolve("backend"), "another-server\n");
    assertThat(identities().at(1000)).isEmpty();
    DeviceId other = new DeviceId(ID.volume(), 4, 1);
    Files.writeString(disk.resolve("backend"), NbdIdentities.backend(other) + "\n");
    assertThat(identities().at(1000)).contains(other);
  }
}
