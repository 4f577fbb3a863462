package io.ashlar.sys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class GenericNetlinkTest {
  private static final int GET_FAMILY = 3;
  private static final int FAMILY_NAME = 2;

  @Test
  void aDetachedRequestIsAnsweredAndLeavesTheProcessItsDescriptors(@TempDir Path folder)
      throws IOException {
    GenericNetlink control = GenericNetlink.family("nlctrl");
    try (FileChannel file =
        FileChannel.open(
            folder.resolve("file"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      control.requestDetached(GET_FAMILY, new NetlinkAttributes().string(FAMILY_NAME, "nlctrl"));
      assertThatThrownBy(() -> control.requestDetached(GET_FAMILY, new NetlinkAttributes()))
          .isInstanceOfSatisfying(
              SyscallException.class, failed -> assertThat(failed.errno()).isEqualTo(Errno.EINVAL));
      assertThat(file.write(ByteBuffer.allocate(1))).isOne();
    }
  }
}
