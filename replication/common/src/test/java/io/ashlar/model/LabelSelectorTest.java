package io.ashlar.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LabelSelectorTest {
  private static final Map<String, String> LABELS =
      Map.of("a.io/disk", "ssd", "rack", "1", "role", "");
  private static final List<String> TRUE =
      List.of(
          "a.io/disk=ssd",
          "rack == 1",
          "gpu!=x",
          "role",
          "role=",
          "!gpu",
          "rack in (2, 1)",
          "gpu notin (a,b)");
  private static final List<String> FALSE =
      List.of("rack=2", "rack!=1", "gpu", "gpu=", "!role", "gpu in (a)", "rack notin (1,2)");

  @Test
  void aSelectorIsTheConjunctionOfItsTerms() {
    Random random = new Random(1);
    for (int round = 0; round < 1000; round++) {
      List<String> terms =
          Stream.generate(() -> random.nextInt(4) == 0 ? FALSE : TRUE)
              .limit(random.nextInt(5))
              .map(from -> from.get(random.nextInt(from.size())))
              .toList();
      LabelSelector selector = LabelSelector.parse(String.join(", ", terms)).orElseThrow();
      assertThat(selector.matches(key -> Optional.ofNullable(LABELS.get(key))))
          .as("%s", terms)
          .isEqualTo(TRUE.containsAll(terms));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ",", "a,", "=b", "a=b=c", "a b", "a in b", "a in ()", "a in (b", "a=b,c)", "!a=b", "a: b"
      })
  void malformedSelectorsAreRefused(String text) {
    assertThat(LabelSelector.parse(text)).isEmpty();
  }
}
