package io.ashlar.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.codec.DataKey;
import io.ashlar.keys.KeyException.Kind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Data keys under keys of our own. */
final class KeyringTest {
  private static final String ONE = key(1);
  private static final String TWO = key(2);

  private static String key(int fill) {
    byte[] bytes = new byte[32];
    java.util.Arrays.fill(bytes, (byte) fill);
    return Base64.getEncoder().encodeToString(bytes);
  }

  private static Keyring with(String keys) {
    return Keyring.of(Map.of("encryption-key", keys), Optional.empty());
  }

  @Test
  void aDataKeyIsAnotherOneEachTimeAndComesBack() {
    WrappedKey key = with(ONE).newKey();
    WrappedKey other = with(ONE).newKey();

    assertThat(with(ONE + "\n").unwrap(key).check()).isEqualTo(key.check());
    assertThat(other.check()).isNotEqualTo(key.check());
    String secret = Base64.getEncoder().encodeToString(with(ONE).unwrap(key).secret());
    assertThat(key.toString()).doesNotContain(secret.substring(0, 12));
  }

  @Test
  void wrappingKeysAreRotatedByPuttingTheNewOneFirst() {
    WrappedKey old = with(ONE).newKey();
    assertThat(with(ONE + "\n" + TWO).renewed(old)).isEmpty();

    WrappedKey renewed = with(TWO + "\n\n" + ONE).renewed(old).orElseThrow();

    assertThat(renewed.wrappedBy()).isNotEqualTo(old.wrappedBy());
    assertThat(with(TWO).unwrap(renewed).check()).isEqualTo(old.check());
    refused(Kind.WRONG, "secret encryption-key has", () -> with(TWO).unwrap(old));
    refused(Kind.WRONG, "secret encryption-key has", () -> with(TWO).renewed(old));
  }

  @Test
  void aChangedTextIsRefusedAndSoIsTheKeyOfAnotherVolume() {
    Keyring keyring = with(ONE);
    WrappedKey key = keyring.newKey();
    WrappedKey other = keyring.newKey();
    int at = key.text().length() - 5;
    char flipped = key.text().charAt(at) == 'A' ? 'B' : 'A';
    String changed = key.text().substring(0, at) + flipped + key.text().substring(at + 1);

    refused(Kind.WRONG, "damaged", () -> keyring.unwrap(new WrappedKey(changed, key.check())));
    refused(
        Kind.WRONG,
        "damaged",
        () -> keyring.unwrap(new WrappedKey(key.wrappedBy() + ":AAAA", key.check())));
    refused(
        Kind.WRONG,
        "another key than the volume's",
        () -> keyring.unwrap(new WrappedKey(other.text(), key.check())));
    refused(
        Kind.WRONG,
        "wrapped by vault:v1",
        () -> keyring.unwrap(new WrappedKey("vault:v1:AAAA", key.check())));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\n \n", "passphrase", "c2hvcnQ=", "not base64!", "AAAA\u00e4"})
  void whatIsNoKeyIsRefusedWithoutShowingIt(String text) {
    refused(Kind.WRONG, "openssl rand -base64 32", () -> with(text));
    refused(Kind.WRONG, "line 2", () -> with(ONE + "\nhunter2"));
  }

  @Test
  void aKeyFileServesCallsWithoutSecrets(@TempDir Path folder) throws Exception {
    Path file = Files.writeString(folder.resolve("keys"), TWO + "\n" + ONE + "\n");
    WrappedKey key = Keyring.of(Map.of(), Optional.of(file)).newKey();
    assertThat(with(TWO).unwrap(key)).isNotNull();
    Map<String, String> secrets = Map.of("encryption-key", ONE);
    refused(Kind.WRONG, "has", () -> Keyring.of(secrets, Optional.of(file)).unwrap(key));

    refused(Kind.WRONG, "needs a key", () -> Keyring.of(Map.of("user", "x"), Optional.empty()));
    Optional<Path> none = Optional.of(folder.resolve("none"));
    refused(Kind.WRONG, "cannot be read", () -> Keyring.of(Map.of(), none));
    Files.write(file, new byte[100_000]);
    refused(Kind.WRONG, "too large", () -> Keyring.of(Map.of(), Optional.of(file)));
  }

  @Test
  void checksOfKeysThatComeFromElsewhereAreLookedAt() {
    String check = new DataKey(new byte[32]).check();
    assertThat(new WrappedKey("vault:v1:x", check).wrappedBy()).isEqualTo("vault:v1");
    for (String[] wrong :
        new String[][] {
          {"none", check}, {":x", check}, {"a:" + "b".repeat(5000), check}, {"a:b", "x"}
        }) {
      assertThatThrownBy(() -> new WrappedKey(wrong[0], wrong[1]))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  private static void refused(
      Kind kind, String reason, org.assertj.core.api.ThrowableAssert.ThrowingCallable call) {
    assertThatThrownBy(call)
        .hasMessageContaining(reason)
        .hasMessageNotContaining("hunter2")
        .hasMessageNotContaining(ONE)
        .isInstanceOfSatisfying(
            KeyException.class, refused -> assertThat(refused.kind()).isEqualTo(kind));
  }
}
