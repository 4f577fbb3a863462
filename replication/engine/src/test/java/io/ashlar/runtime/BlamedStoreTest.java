package io.ashlar.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class BlamedStoreTest {
  /** A default method would silently take the place of the store's own. */
  @Test
  void delegatesEveryMethod() {
    assertThat(Stream.of(BlamedStore.class.getMethods()))
        .noneMatch(method -> method.getDeclaringClass().isInterface());
  }
}
