package io.ashlar.controller.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class ProblemsTest {
  @ParameterizedTest
  @EnumSource(names = {"INVALID", "NOT_FOUND", "CONFLICT", "SIZE", "WRONG_STATE", "EXHAUSTED"})
  void aKindWithManyCausesAddsNoAdvice(Kind kind) {
    assertThat(Problems.of("t", new RefusedException(kind, "d")).remedy()).isEmpty();
  }

  @Test
  void aRefusalsOwnAdviceReplacesThatOfItsKind() {
    RefusedException refused = new RefusedException(Kind.FORBIDDEN, "d").withRemedy("Ask.");
    assertThat(Problems.of("t", refused).remedy()).isEqualTo("Ask.");
  }
}
