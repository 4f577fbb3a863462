package io.ashlar.node.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DevicesTest {
  @TempDir Path sys;

  @Test
  void volumesAndTheirPartitionsAreNoCandidatesForThePool() throws IOException {
    for (String name : List.of("sda", "nbd0", "nbd1000/nbd1000p1", "ublkb0")) {
      Files.createDirectories(sys.resolve(name));
    }
    Files.writeString(sys.resolve("nbd0/backend"), "another-server");
    Files.writeString(sys.resolve("nbd1000/backend"), "ashlar@vol-1@1@0123456789abcdef\n");
    Files.createSymbolicLink(sys.resolve("nbd1000p1"), sys.resolve("nbd1000/nbd1000p1"));
    Files.writeString(sys.resolve("nbd1000p1/partition"), "1");
    assertThat(new Devices(sys, sys.resolve("dev")).list())
        .extracting(device -> device.path().getFileName().toString())
        .containsExactly("nbd0", "sda");
  }
}
