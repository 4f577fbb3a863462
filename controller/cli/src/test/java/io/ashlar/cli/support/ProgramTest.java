package io.ashlar.cli.support;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProgramTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          See 'ashlar node list', or `ashlar status`. | See 'kubectl ashlar node list', or `kubectl ashlar status`.
          $ ashlar restore shop                       | $ kubectl ashlar restore shop
          Run 'kubectl ashlar status'.                | Run 'kubectl ashlar status'.
          Start 'ashlar node --join'.                 | Start 'ashlar node --join'.
          ashlar: the class 'ashlar' is missing       | ashlar: the class 'ashlar' is missing
          """)
  void quotedCommandsCanBePasted(String message, String shown) {
    assertThat(Program.asTyped(message, "kubectl ashlar")).isEqualTo(shown);
  }
}
