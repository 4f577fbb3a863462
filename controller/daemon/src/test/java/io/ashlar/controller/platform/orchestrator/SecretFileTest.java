package io.ashlar.controller.platform.orchestrator;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.backup.SecretFile;
import io.ashlar.controller.state.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Secret files as people write them. */
final class SecretFileTest {
  private static final String KEY = "AWS_SECRET_ACCESS_KEY";
  private static final String ALPHABET = "abnXY09/+= \t#$'\"\\`;{}()é\n";

  @TempDir Path folder;

  private Map<String, String> read(byte[] content) throws IOException {
    return new StandaloneEnvironment()
        .secret(Files.write(folder.resolve("secret"), content).toString());
  }

  private Map<String, String> read(String text) throws IOException {
    return read(text.replace("KEY", KEY).replace('~', '\n').getBytes(UTF_8));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '^',
      textBlock =
          """
          export KEY="a/b+c="                  | a/b+c=
          KEY = 'a # b' # note                 | a # b
          KEY=a#b # note                       | a#b
          KEY=pa$$w0rd it's\\fine              | pa$$w0rd it's\\fine
          KEY= # none                          | ^^
          KEY=new~#KEY=old                     | new
          KEY=old~KEY=new                      | new
          export A=1 KEY=b;                    | b
          export A=1; export KEY=b             | b
          KEY="b"; export KEY                  | b
          declare -x KEY="a\\"b"               | a"b
          $Env:KEY="b"                         | b
          SET KEY=b                            | b
          A=x~KEY="${A}y$A"                    | xyx
          A=x~KEY='$A'                         | $A
          set -a~[default]~KEY=b               | b
          export DAY=$(date +%F)~NOTE="~KEY=b  | b
          """)
  void spellings(String text, String value) throws IOException {
    assertThat(read(text)).containsEntry(KEY, value);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "~KEY=\"hunter2",
        "~KEY='hunter2",
        "~export KEY=my hunter2",
        "~KEY=$(cat hunter2)",
        "~KEY=\"x${hunter2}\"",
        "A=$(cat hunter2)~KEY=$A"
      })
  void errorsNameTheLineAndNotTheSecret(String text) {
    assertThatThrownBy(() -> read(text))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("line 2")
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void aSavedKeyFileIsAWrappingKey() throws IOException {
    String key = Base64.getEncoder().encodeToString(new byte[32]);
    assertThat(read(key + "\r\n")).isEqualTo(Map.of("encryption-key", key + "\n"));
  }

  @Test
  void quotedValuesSurviveEveryStyle() {
    for (int seed = 0; seed < 2000; seed++) {
      Random random = new Random(seed);
      Map<String, String> entries = new HashMap<>();
      StringBuilder text = new StringBuilder();
      for (int i = random.nextInt(4); i >= 0; i--) {
        String name = pick(random, KEY, "AWS_ACCESS_KEY_ID", "vault-token", "OTHER");
        String value = noise(random);
        entries.put(name, value);
        text.append(pick(random, "", "\n", "# it's " + name + "=no\n", "  "))
            .append(pick(random, "", "export ", "export\t"))
            .append(name)
            .append(pick(random, "=", " = "))
            .append(
                pick(
                    random,
                    "'" + value.replace("'", "'\\''") + "'",
                    '"' + value.replaceAll("[\"\\\\$`]", "\\\\$0") + '"'))
            .append(pick(random, "\n", " \n", ";\n", " # \"note\n"));
      }
      String file = text.toString().replace("\n", pick(random, "\n", "\r\n", "\r"));
      byte[] bytes =
          random.nextInt(4) == 0
              ? ("\uFEFF" + file).getBytes(UTF_16LE)
              : (pick(random, "", "\uFEFF") + file).getBytes(UTF_8);
      assertThat(SecretFile.parse(bytes)).as("seed %d", seed).isEqualTo(entries);
    }
  }

  @Test
  void malformedValuesFailOnlyWithTextOfOurOwn() {
    int refused = 0;
    for (int seed = 0; seed < 2000; seed++) {
      Random random = new Random(seed);
      String text = "export " + KEY + "=" + noise(random) + "hunter2" + noise(random);
      try {
        assertThat(SecretFile.parse(text.getBytes(UTF_8))).containsKey(KEY);
      } catch (IllegalArgumentException malformed) {
        assertThat(malformed.getMessage()).startsWith("line ").doesNotContain("hunter2");
        refused++;
      }
    }
    assertThat(refused).isBetween(1, 1999);
  }

  private static String noise(Random random) {
    StringBuilder text = new StringBuilder();
    random
        .ints(random.nextInt(12), 0, ALPHABET.length())
        .forEach(it -> text.append(ALPHABET.charAt(it)));
    return text.toString();
  }

  private static String pick(Random random, String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
