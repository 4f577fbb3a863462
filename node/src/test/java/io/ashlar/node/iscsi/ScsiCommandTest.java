package io.ashlar.node.iscsi;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

final class ScsiCommandTest {

  private static Pdu pdu(byte[] data, int... cdb) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(48 + data.length).putInt(4, data.length).put(48, data);
    for (int i = 0; i < cdb.length; i++) {
      bytes.put(32 + i, (byte) cdb[i]);
    }
    return new Pdu(new DataInputStream(new ByteArrayInputStream(bytes.array())), data.length);
  }

  private static boolean admitsWriteSameWithUnmap(byte[] pattern) throws IOException {
    return new ScsiCommand(pdu(pattern, 0x41, 0x08, 0, 0, 0, 0, 0, 0, 8)).isSupported(512, pattern);
  }

  @Test
  void writeSameIsAdmittedOnlyWithAPatternOfZeros() throws IOException {
    byte[] pattern = new byte[512];
    assertThat(admitsWriteSameWithUnmap(pattern)).isTrue();
    pattern[511] = (byte) 0xab;
    assertThat(admitsWriteSameWithUnmap(pattern)).isFalse();
    assertThat(admitsWriteSameWithUnmap(new byte[0])).as("a pattern that is yet to come").isFalse();
  }

  @Test
  void theBlockLimitsDoNotAdvertiseCompareAndWrite() throws IOException {
    for (int page : new int[] {0xb0, 0x83}) {
      Pdu response = pdu(new byte[] {0, (byte) page, 0, 4, 0, 127, 0, 0});
      new ScsiCommand(pdu(new byte[0], 0x12, 0x01, page)).correctData(response);
      assertThat(response.data()[5]).isEqualTo((byte) (page == 0xb0 ? 0 : 127));
    }
  }
}
