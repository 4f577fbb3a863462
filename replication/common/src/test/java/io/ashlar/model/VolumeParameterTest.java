package io.ashlar.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.VolumeParameter.Support;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class VolumeParameterTest {
  private static final Path PAGE = Path.of("../../docs/reference/parameters.md");

  @Test
  void aKeyWithAMissingLetterLeadsToItsParameter() {
    for (VolumeParameter parameter : VolumeParameter.with(Support.MUTABLE, Support.IMMUTABLE)) {
      assertThat(VolumeParameter.find(parameter.key())).contains(parameter);
      for (int at = VolumeParameter.PREFIX.length(); at < parameter.key().length(); at++) {
        assertThat(
                VolumeParameter.nearest(
                    new StringBuilder(parameter.key()).deleteCharAt(at).toString()))
            .isEqualTo(parameter);
      }
    }
  }

  @Test
  void aMemberGroupKeepsItsCaseUnlessItOptsOut() {
    ParameterType type = VolumeParameter.MEMBER_GROUP.type();
    assertThat(type.canonical("None")).contains("none");
    assertThat(type.canonical("ZooKeeper")).contains("ZooKeeper");
    assertThat(type.canonical("two words")).isEmpty();
  }

  @Test
  void theReferencePageMatchesTheTable() throws Exception {
    String page = Files.readString(PAGE);
    String expected =
        page.substring(0, page.indexOf("## Supported"))
            + tables()
            + page.substring(page.indexOf("## Spellings"));
    if (Boolean.getBoolean("ashlar.updateDocs")) {
      Files.writeString(PAGE, expected);
    }
    assertThat(Files.readString(PAGE))
        .as("regenerate with -Dashlar.updateDocs=true")
        .isEqualTo(expected);
  }

  private static String tables() {
    StringBuilder text = new StringBuilder("## Supported\n\n");
    text.append(row("Key", "Values", "Default", "Mutable", "Meaning"))
        .append("|---|---|---|---|---|\n");
    for (VolumeParameter it : VolumeParameter.with(Support.MUTABLE, Support.IMMUTABLE)) {
      text.append(
          row(
              names(it),
              it.type().expected(),
              it.defaultValue(),
              it.support() == Support.MUTABLE ? "yes" : "no",
              it.description()));
    }
    text.append("\n## Not supported\n\n")
        .append(row("Key", "Result", "Reason"))
        .append("|---|---|---|\n");
    for (VolumeParameter it : VolumeParameter.with(Support.IGNORED, Support.REFUSED)) {
      text.append(
          row(
              names(it),
              it.support() == Support.IGNORED ? "accepted with a warning" : "refused",
              it.description()));
    }
    return text + "\n";
  }

  private static String names(VolumeParameter parameter) {
    return "`" + String.join("`, `", parameter.names()) + "`";
  }

  private static String row(String... cells) {
    return "| " + String.join(" | ", cells) + " |\n";
  }
}
