package io.ashlar.controller.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ActionTest {
  @Test
  void theWebUiHasAButtonForEveryVerb() throws IOException {
    String remedies = Files.readString(Path.of("../ui/src/actions/remedies.tsx"));

    assertThat(Pattern.compile("case \"(.+)\":").matcher(remedies).results().map(it -> it.group(1)))
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(Action.Verb.values()).map(Action.Verb::text).toList());
  }
}
