package io.ashlar.cli.generator;

import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.lang.model.SourceVersion;

/** Turns the document's names and descriptions into Java identifiers and comments. */
final class JavaText {
  /** Methods that the generated types have anyway. */
  private static final Set<String> TAKEN =
      Set.of(
          "json",
          "builder",
          "toBuilder",
          "build",
          "wait",
          "notify",
          "notifyAll",
          "clone",
          "finalize",
          "getClass",
          "hashCode",
          "toString");

  private JavaText() {}

  static String type(String name) {
    return Stream.of(name.split("[^A-Za-z0-9]+"))
        .filter(word -> !word.isEmpty())
        .map(word -> Character.toUpperCase(word.charAt(0)) + word.substring(1))
        .collect(Collectors.joining());
  }

  static String member(String name) {
    String type = type(name);
    return legal(Character.toLowerCase(type.charAt(0)) + type.substring(1));
  }

  static String constant(String value) {
    return legal(
        value
            .replaceAll("([a-z0-9])([A-Z])", "$1_$2")
            .replaceAll("[^A-Za-z0-9]", "_")
            .toUpperCase(Locale.ROOT));
  }

  private static String legal(String name) {
    return SourceVersion.isName(name) && !TAKEN.contains(name) ? name : "_" + name + "_";
  }

  /** A line of its own; nothing for an empty description. */
  static String comment(String description) {
    String text = description.strip().replaceAll("[\\s\\\\]+", " ").replace("*/", "* /");
    return text.isEmpty() ? "" : "/** " + text.replace("@", "&#64;") + " */\n";
  }
}
