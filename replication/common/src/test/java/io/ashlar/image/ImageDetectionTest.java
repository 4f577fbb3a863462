package io.ashlar.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Images are written as OFFSET:HEX fields in 64 KiB of zeros. */
final class ImageDetectionTest {
  private static final long DISK_BYTES = 64 << 20;

  private static byte[] image(String fields) {
    byte[] image = new byte[64 << 10];
    for (String field : fields.split(" ", -1)) {
      int colon = field.indexOf(':');
      byte[] value = HexFormat.of().parseHex(field.substring(colon + 1));
      System.arraycopy(value, 0, image, Integer.parseInt(field, 0, colon, 10), value.length);
    }
    return image;
  }

  @ParameterizedTest
  @CsvSource({
    "GZIP, 0:1f8b0808",
    "XZ, 0:fd377a585a000004",
    "LZMA, 0:5d00008000ffffffffffffffff",
    "ZSTD, 0:28b52ffd",
    "BZIP2, 0:425a6839314159265359",
    "LZ4, 0:04224d18",
    "ZIP, 0:504b0304",
    "TAR, 257:7573746172202000",
    "TAR, 257:7573746172003030",
    "QCOW2, 0:514649fb00000003",
    "VMDK, 0:4b444d56",
    "VHD, 0:636f6e6563746978",
    "VHDX, 0:7668647866696c65",
    "VDI, 64:7f10dabe"
  })
  void containersAreKnownOnlyAtTheStart(ImageContainer container, String fields) {
    assertThat(ImageContainer.detect(image(fields), 0)).contains(container);
    assertThat(ImageContainer.detect(image(fields), 1 << 20)).isEmpty();
  }

  @Test
  void theAdviceQuotesTheFileName() {
    assertThat(ImageContainer.XZ.refusal("my disk's.xz")).contains("xz -dc 'my disk'\\''s.xz' >");
  }

  @ParameterizedTest
  @CsvSource({
    "XFS, 512, true, 0:58465342 102:0200",
    "XFS, 4096, false, 0:58465342 102:1000",
    "ext4, 512, true, 1080:53ef",
    "ext4, 512, true, 1080:53ef 1048:01",
    "ext4, 4096, false, 1080:53ef 1048:02",
    "NTFS, 512, true, 3:4e54465320202020 11:0002 510:55aa",
    "FAT, 512, true, 82:4641543332 11:0002 510:55aa",
    "GPT, 512, true, 450:ee 510:55aa 512:4546492050415254",
    "GPT, 4096, true, 450:ee 510:55aa 4096:4546492050415254",
    "MBR, 512, true, 450:83 454:00080000 458:00f80100 510:55aa",
    "MBR, 512, false, 450:83 454:00080000 458:00080000 510:55aa",
    "MBR, 4096, false, 450:83 454:00010000 458:003f0000 510:55aa",
    "LVM, 512, false, 512:4c4142454c4f4e45",
    "LUKS, 512, false, 0:4c554b53babe0001",
    "ISO, 512, true, 32769:4344303031"
  })
  void theSectorSizeFollowsTheLayout(String name, int sector, boolean required, String fields) {
    ImageLayout layout = ImageLayout.detect(image(fields), DISK_BYTES).orElseThrow();
    assertThat(layout.description()).contains(name);
    assertThat(layout.sectorBytes()).isEqualTo(sector);
    assertThat(layout.required()).isEqualTo(required);
    layout.requireCompatible(Optional.of(String.valueOf(sector)), layout.fileSystem());
    Optional<String> other = Optional.of(sector == 512 ? "4096" : "512");
    if (required) {
      assertThatThrownBy(() -> layout.requireCompatible(other, ""))
          .hasMessageContaining("set it to " + sector);
    } else {
      layout.requireCompatible(other, "");
    }
  }

  @Test
  void randomAndTruncatedDataIsRaw() {
    Random random = new Random(1);
    byte[] data = new byte[8192];
    for (int i = 0; i < 2000; i++) {
      random.nextBytes(data);
      byte[] head = Arrays.copyOf(data, random.nextInt(data.length) >> random.nextInt(12));
      assertThat(ImageContainer.detect(head, 0)).isEmpty();
      assertThat(ImageLayout.detect(head, DISK_BYTES)).isEmpty();
    }
  }
}
