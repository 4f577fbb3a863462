package io.ashlar.controller.cluster.parameter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.controller.state.RefusedException;
import io.ashlar.model.Compression;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a class and a claim say together, above all with two words for the same thing. */
final class ParametersTest {
  private static final Map<String, String> NOTHING = Map.of();

  private static Compression compression(
      Map<String, String> parameters, Map<String, String> labels) {
    return Parameters.of(Parameters.ofClass(parameters), Parameters.ofClaim(labels)).compression();
  }

  private static void assertRefused(Map<String, String> parameters, String text) {
    assertThatThrownBy(() -> compression(parameters, NOTHING))
        .isInstanceOfSatisfying(
            RefusedException.class,
            refused -> assertThat(refused.kind()).isEqualTo(RefusedException.Kind.INVALID))
        .hasMessageContaining(text);
  }

  @Test
  void nothingIsCompressedUnlessSomebodyAsks() {
    assertThat(compression(NOTHING, NOTHING)).isEqualTo(Compression.NONE);
  }

  @ParameterizedTest
  @CsvSource({
    "ashlar.io/compression,lz4,LZ4",
    "ashlar.io/compression,LZ4,LZ4",
    "ashlar.io/compression,true,LZ4",
    "ashlar.io/compression,Off,NONE",
    "ashlar.io/noCompress,False,LZ4",
    "ashlar.io/compression,zstd,ZSTD",
    "ashlar.io/compression,none,NONE",
    "storageos.com/compression,zstd,ZSTD",
    "ashlar.io/nocompress,false,LZ4",
    "ashlar.io/nocompress,true,NONE",
    "storageos.com/nocompress,false,LZ4"
  })
  void bothKeysAreReadInBothSpellings(String key, String value, Compression wanted) {
    assertThat(compression(Map.of(key, value), NOTHING)).isEqualTo(wanted);
    assertThat(compression(NOTHING, Map.of(key, value))).isEqualTo(wanted);
  }

  @Test
  void encryptionIsAskedForByClassOrClaimAndTheClaimWins() {
    for (String key : new String[] {"ashlar.io/encryption", "storageos.com/encryption"}) {
      assertThat(encryption(Map.of(key, "true"), NOTHING)).isTrue();
      assertThat(encryption(NOTHING, Map.of(key, "true"))).isTrue();
      assertThat(encryption(Map.of(key, "true"), Map.of(key, "false"))).isFalse();
    }
    assertThat(encryption(NOTHING, NOTHING)).isFalse();
    for (String value : new String[] {"", "truee", "2", "aes"}) {
      assertRefused(
          Map.of("ashlar.io/encryption", value),
          "'ashlar.io/encryption' is '" + value + "': want true or false");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "ashlar.io/disk-class,Fast",
    "ashlar.io/diskClass,fast",
    "storageos.com/disk-selector,fast",
    "storageos.com/disk-selector,class=fast"
  })
  void aDiskClassIsReadInEverySpellingAndTheClaimWins(String key, String value) {
    assertThat(
            Parameters.of(
                    Parameters.ofClass(Map.of("ashlar.io/disk-class", "bulk")),
                    Parameters.ofClaim(Map.of(key, value)))
                .settings())
        .isEqualTo(Map.of("ashlar.io/disk-class", "fast"));
  }

  @Test
  void theDefaultDiskClassIsNotStoredAndOtherSelectorsAreRefused() {
    assertThat(
            Parameters.of(Parameters.ofClass(Map.of("ashlar.io/disk-class", "default")), NOTHING)
                .settings())
        .isEmpty();
    assertRefused(
        Map.of("storageos.com/disk-selector", "worker-1=/mnt/nvme1"), "ashlar disk add --class");
    assertRefused(Map.of("ashlar.io/disk-class", "../x"), "want a disk class");
    assertRefused(
        Map.of("ashlar.io/disk-class", "a", "storageos.com/disk-selector", "b"), "contradict");
  }

  private static boolean encryption(Map<String, String> parameters, Map<String, String> labels) {
    return Parameters.of(Parameters.ofClass(parameters), Parameters.ofClaim(labels)).encryption();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "lz5", "brotli", "2"})
  void otherCompressionIsRefused(String value) {
    assertRefused(
        Map.of("ashlar.io/compression", value),
        "'ashlar.io/compression' is '" + value + "': want lz4, zstd or none");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "2", "lz4"})
  void otherNocompressIsRefused(String value) {
    assertRefused(
        Map.of("storageos.com/nocompress", value),
        "'ashlar.io/nocompress' is '" + value + "': want true or false");
  }

  @Test
  void oursWinsAgainstTheAliasInTheSamePlace() {
    assertThat(
            compression(
                Map.of("ashlar.io/compression", "zstd", "storageos.com/compression", "lz4"),
                NOTHING))
        .isEqualTo(Compression.ZSTD);
    assertThat(
            compression(
                Map.of("ashlar.io/nocompress", "true", "storageos.com/nocompress", "false"),
                NOTHING))
        .isEqualTo(Compression.NONE);
  }

  @ParameterizedTest
  @CsvSource({"false,lz4,LZ4", "false,zstd,ZSTD", "true,none,NONE"})
  void bothKeysTogetherMayAgree(String nocompress, String kind, Compression wanted) {
    Map<String, String> both =
        Map.of("storageos.com/nocompress", nocompress, "ashlar.io/compression", kind);
    assertThat(compression(both, NOTHING)).isEqualTo(wanted);
    assertThat(compression(NOTHING, both)).isEqualTo(wanted);
  }

  @ParameterizedTest
  @CsvSource({"true,lz4", "true,zstd", "false,none"})
  void bothKeysTogetherMayNotDisagree(String nocompress, String kind) {
    Map<String, String> both =
        Map.of("ashlar.io/nocompress", nocompress, "ashlar.io/compression", kind);
    String text =
        "'ashlar.io/nocompress' is '%s' and 'ashlar.io/compression' is '%s'"
            .formatted(nocompress, kind);
    assertRefused(both, "parameter " + text);
    assertThatThrownBy(() -> Parameters.ofClaim(both)).hasMessageContaining("label " + text);
  }

  @Test
  void aBadKindIsNamedThoughNocompressIsThereToo() {
    assertRefused(
        Map.of("ashlar.io/nocompress", "true", "ashlar.io/compression", "brotli"),
        "want lz4, zstd or none");
  }

  @ParameterizedTest
  @CsvSource({
    "compression,zstd,compression,lz4,LZ4",
    "compression,zstd,compression,none,NONE",
    "compression,zstd,nocompress,true,NONE",
    "compression,zstd,nocompress,false,LZ4",
    "nocompress,true,compression,zstd,ZSTD",
    "nocompress,false,compression,none,NONE",
    "nocompress,false,nocompress,true,NONE"
  })
  void theClaimWinsAgainstTheClassWithEitherKey(
      String ofClass, String said, String ofClaim, String label, Compression wanted) {
    assertThat(
            compression(
                Map.of("ashlar.io/" + ofClass, said), Map.of("storageos.com/" + ofClaim, label)))
        .isEqualTo(wanted);
  }

  @Test
  void theTwoKeysAreTheSameWishWhenACreationIsRepeated() {
    assertThat(Parameters.ofClass(Map.of("storageos.com/nocompress", "false")))
        .isEqualTo(Parameters.ofClass(Map.of("ashlar.io/compression", "lz4")));
  }

  @ParameterizedTest
  @CsvSource({"failure.mode,Always-On,alwayson", "failureMode,HARD,hard", "failure.tolerance,1,2"})
  void ondatFailureKeysAreMapped(String key, String value, String mode) {
    Map<String, String> given =
        Map.of("storageos.com/" + key, value, "storageos.com/replicas", " 03");
    assertThat(Parameters.of(Parameters.ofClass(given), NOTHING).failureMode().text())
        .isEqualTo(mode);
  }

  @Test
  void twoSpellingsMustAgree() {
    assertRefused(
        Map.of("ashlar.io/failure-mode", "hard", "ashlar.io/failureMode", "soft"), "two spellings");
  }

  @Test
  void aPodsPlacementLabelOnAClaimIsIgnored() {
    assertThat(Parameters.ofClaim(Map.of("ashlar.io/pod-placement", "false"))).isEmpty();
  }
}
