package io.ashlar.cli.kit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.ashlar.backup.SecretFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RecoveryKitTest {
  private static final String KEY = "A".repeat(43) + "=\n";
  private static final String NEWER = "E".repeat(43) + "=\n";

  @TempDir Path folder;

  private static RecoveryKit kit(String password) {
    return new RecoveryKit(
        RecoveryKit.FORMAT,
        true,
        KEY,
        Map.of("../s3", Map.of("AWS_SECRET_ACCESS_KEY", password)),
        Map.of(
            "offsite",
            JsonNodeFactory.instance
                .objectNode()
                .put("url", "s3://backups")
                .put("secret", "../s3")
                .put("encrypted", true)));
  }

  @Test
  void anyPasswordSurvivesTheKitAndItsSecretFile() {
    Random random = new Random(1);
    String alphabet = "a0 '\"\\$`#:.-{}=\n\u00e9";
    for (int round = 0; round < 200; round++) {
      String password =
          random
              .ints(random.nextInt(120), 0, alphabet.length())
              .mapToObj(it -> alphabet.substring(it, it + 1))
              .collect(Collectors.joining());
      KitFiles files =
          new KitFiles(
              RecoveryKit.parse(kit(password).toYaml().getBytes(UTF_8)).orElseThrow(), folder);
      Path file = Path.of(files.spec("offsite").path("secret").asText());

      assertThat(file).hasParentRaw(folder);
      assertThat(SecretFile.parse(files.contents().get(file).getBytes(UTF_8)))
          .containsEntry("AWS_SECRET_ACCESS_KEY", password);
      assertThat(files.contents())
          .containsEntry(Path.of(files.spec("offsite").path("keySecret").asText()), KEY);
    }
  }

  @Test
  void aTruncatedKitIsRefusedAndACorruptOneNeverThrows() {
    byte[] whole = kit("password").toYaml().strip().getBytes(UTF_8);
    Random random = new Random(1);
    for (int at = 0; at < whole.length; at++) {
      assertThat(RecoveryKit.parse(Arrays.copyOf(whole, at))).isEmpty();
      byte[] corrupt = whole.clone();
      corrupt[at] = (byte) random.nextInt();
      assertThatCode(() -> RecoveryKit.parse(corrupt)).doesNotThrowAnyException();
    }
  }

  @Test
  void aKitIsPrivateAndReplacesNoOther() throws Exception {
    Path file = folder.resolve("kit.yaml");
    kit("first").write(file);
    kit("first").write(file);

    assertThatThrownBy(() -> kit("second").write(file)).hasMessageContaining("exists");
    assertThat(RecoveryKit.read(file)).isEqualTo(kit("first"));
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(folder.toFile().list()).containsExactly("kit.yaml");
  }

  @Test
  void aRestoreKeepsTheNewClustersKeyAndCredentials() {
    Map<String, String> saved = Map.of("encryption-key", KEY);
    Map<String, String> both =
        KitSecrets.merged(Map.of("encryption-key", NEWER.strip()), saved, false);
    assertThat(KitSecrets.merged(Map.of("encryption-key", NEWER), saved, true))
        .containsEntry("encryption-key", KEY + NEWER);

    assertThat(both).containsEntry("encryption-key", NEWER + KEY);
    assertThat(KitSecrets.merged(both, saved, false)).isEqualTo(both);
    assertThat(KitSecrets.merged(Map.of(), saved, false)).isEqualTo(saved);
    assertThat(
            KitSecrets.merged(
                Map.of("AWS_ACCESS_KEY_ID", "new"), Map.of("AWS_SESSION_TOKEN", "old"), false))
        .isEmpty();
  }
}
