package io.ashlar.sys;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class SecretMemoryTest {
  @Test
  void aSecretIsReadByTheDescriptorAndIsInNoFile() throws Exception {
    byte[] secret = {1, 2, 3, 4, 5};
    int fd = SecretMemory.hold(secret);
    assertThat(SecretMemory.read(fd, 5)).isEqualTo(secret);
    assertThat(Files.readSymbolicLink(Path.of("/proc/self/fd/" + fd)).toString())
        .matches("/secretmem.*|/memfd:ashlar.*");
    SecretMemory.close(fd);
    assertThat(Path.of("/proc/self/fd/" + fd)).doesNotExist();
  }
}
