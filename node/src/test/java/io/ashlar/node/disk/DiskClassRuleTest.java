package io.ashlar.node.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DiskClassRuleTest {
  private static final long TIB = 1L << 40;

  private static String classOf(String name, Boolean rotational, long bytes, String... rules) {
    return DiskClassRule.classOf(
        Stream.of(rules).map(DiskClassRule::parse).toList(),
        new DiskTraits(
            List.of(Path.of("/dev/sdx"), Path.of(name)), Optional.ofNullable(rotational), bytes));
  }

  @Test
  void theFirstRuleWhoseConditionsAllHoldWins() {
    String[] rules = {
      "Fast:path=/dev/nvme[0-9]{1,2}n1,rotational=no",
      "bulk:rotational=true, min-size=2T,maxSize=4T",
      "any:min_size=3T"
    };

    assertThat(classOf("/dev/nvme10n1", false, 3 * TIB, rules)).isEqualTo("fast");
    assertThat(classOf("/dev/nvme10n1p1", false, TIB, rules)).isEqualTo("default");
    assertThat(classOf("/dev/sdb", true, 2 * TIB, rules)).isEqualTo("bulk");
    assertThat(classOf("/dev/sdb", true, 4 * TIB + 1, rules)).isEqualTo("any");
    assertThat(classOf("/a/file", null, 2 * TIB, rules)).isEqualTo("default");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "fast|no condition",
        "a/b:path=x|is not a disk class",
        "fast:speed=high|speed is not a key",
        "fast:path=|has no value",
        "fast:path=a,path=b|given twice",
        "fast:path=(|Unclosed group",
        "fast:rotational=maybe|true or false",
        "fast:min-size=2T,max-size=1T|above max-size"
      })
  void anInvalidRuleNamesItsProblem(String rule, String problem) {
    assertThatThrownBy(() -> DiskClassRule.parse(rule))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(rule, problem, "CLASS:KEY=VALUE");
  }

  @Test
  void anyTextGivesASafeNameOrAnExplanation() {
    List<String> words =
        List.of(
            "fast",
            ":",
            ":",
            "path=",
            "min-size=",
            "rotational=",
            "true",
            ",",
            "1T",
            "9999999999999T",
            "..",
            "/",
            "[",
            "=",
            " ",
            "\n",
            "%s");
    Random random = new Random(1);
    int accepted = 0;
    for (int i = 0; i < 20_000; i++) {
      String text =
          (random.nextBoolean() ? "fast:" : "")
              + random
                  .ints(random.nextInt(6), 0, words.size())
                  .mapToObj(words::get)
                  .collect(Collectors.joining());
      try {
        assertThat(DiskClassRule.parse(text).diskClass()).matches("[-a-z0-9]+");
        accepted++;
      } catch (IllegalArgumentException invalid) {
        assertThat(invalid).hasMessageStartingWith("Invalid --disk-class");
      }
    }
    assertThat(accepted).isPositive();
  }
}
