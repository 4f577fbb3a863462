package io.ashlar.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.keys.Keyring;
import io.ashlar.keys.WrappedKey;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TextFilesTest {
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void everyEncodingReadsLikeACleanFile(String charset) {
    Random random = new Random(1);
    String alphabet = "ab=# \n\u00e9\u20ac";
    for (int round = 0; round < 200; round++) {
      StringBuilder clean = new StringBuilder("ab");
      random
          .ints(random.nextInt(40), 0, alphabet.length())
          .forEach(it -> clean.append(alphabet.charAt(it)));
      String typed =
          (random.nextBoolean() || !charset.equals("UTF-8") ? "\uFEFF" : "")
              + clean.toString().replace("\n", random.nextBoolean() ? "\r\n" : "\n");
      assertThat(TextFiles.decode(typed.getBytes(Charset.forName(charset))))
          .isEqualTo(clean.toString());
    }
  }

  @Test
  void utf16WithoutAMarkIsRefusedWithTheRemedy() {
    assertThatThrownBy(() -> TextFiles.decode("ab".getBytes(StandardCharsets.UTF_16LE)))
        .hasMessageContaining("save it as UTF-8");
  }

  @Test
  void aKeyFileInUtf16IsTheSameKey() throws IOException {
    String key = Base64.getEncoder().encodeToString(new byte[32]);
    Path file = Files.writeString(folder.resolve("key"), key + "\r\n", StandardCharsets.UTF_16);
    WrappedKey wrapped =
        Keyring.of(Map.of("encryption-key", "\uFEFF" + key), Optional.empty()).newKey();
    assertThat(Keyring.of(Map.of(), Optional.of(file)).unwrap(wrapped).check())
        .isEqualTo(wrapped.check());
  }

  @Test
  void binaryContentIsRefusedByName() throws IOException {
    Path file = Files.write(folder.resolve("token"), new byte[] {'a', (byte) 0xe9, 'b'});
    assertThatThrownBy(() -> TextFiles.read(file))
        .hasMessage(file + ": it is not UTF-8 text: save it as UTF-8");
  }
}
