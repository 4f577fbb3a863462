package io.ashlar.planted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;

final class PlantedBugsTest {
  /** Checks that every bug applies to these modules, and names a test that exists. */
  static Stream<DynamicTest> applyAll(Path directory, Path... modules) throws IOException {
    SourceTree sources = new SourceTree(List.of(modules), "main");
    SourceTree tests = new SourceTree(List.of(modules), "test");
    Map<String, Path> files = PlantedBug.files(directory);
    assertThat(files).isNotEmpty();
    return DynamicTest.stream(
        files.values().stream(),
        Path::toString,
        file -> {
          try {
            PlantedBug bug = PlantedBug.parse(Files.readString(file));
            assertThat(bug.applyTo(sources)).isNotEmpty();
            bug.detector().resolve(tests, PlantedBugsTest.class.getClassLoader());
          } catch (IllegalArgumentException | ReflectiveOperationException e) {
            throw new AssertionError("Update " + file + " to match the source: " + e, e);
          }
        });
  }

  @Test
  void anEditMatchesUnderAnyLayout() {
    Edit edit =
        PlantedBug.parse("Why.\nTest: T\n\nClass: C\n- f(a,\n- \"//\");\n+g();").edits().getFirst();
    List<String> gaps = List.of("", " ", "\n\t", " /* f(a, \" */ ", " // it's\n");
    Random random = new Random(1);
    for (int round = 0; round < 200; round++) {
      StringBuilder call = new StringBuilder();
      for (String token : List.of("f", "(", "a", ",", "\"//\"", ")")) {
        call.append(token).append(gaps.get(random.nextInt(gaps.size())));
      }
      assertThat(edit.applyTo("{" + call + ";}")).isEqualTo("{g();\n}");
    }
  }

  @Test
  void anEditNeedsExactlyOneMatchOfWholeTokens() {
    Edit edit = new Edit("C", "sync();", "");
    assertThatThrownBy(() -> edit.applyTo("resync(); // sync();")).hasMessageContaining("no match");
    assertThatThrownBy(() -> edit.applyTo("sync(); sync();")).hasMessageContaining("several");
  }

  @Test
  void malformedFilesAreRejected() {
    for (String text :
        List.of(
            "Test: T\n",
            "Class: C\n- a\n",
            "Test: T\nClass: C\n+ a\n",
            "Test: T\nClass: C\n- a\n+ b\n- c\n",
            "Test: T\nSeed: 1\nClass: C\n- a\n")) {
      assertThatThrownBy(() -> PlantedBug.parse(text), text)
          .isInstanceOf(IllegalArgumentException.class);
    }
  }
}
