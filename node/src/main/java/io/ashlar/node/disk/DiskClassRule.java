package io.ashlar.node.disk;

import static io.ashlar.model.Invariants.require;

import io.ashlar.model.ByteSizes;
import io.ashlar.model.DiskClass;
import io.ashlar.model.ParameterType;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Gives a class to the blank disks that meet all of its conditions.
 *
 * @param path must match one whole name of the disk
 */
public record DiskClassRule(
    String diskClass,
    Optional<Pattern> path,
    Optional<Boolean> rotational,
    long bytesMin,
    long bytesMax) {
  private static final String FORM =
      "Use CLASS:KEY=VALUE[,KEY=VALUE...] with the keys path, rotational, min-size and max-size";

  /** The class of the first rule that matches. */
  public static String classOf(List<DiskClassRule> rules, DiskTraits disk) {
    return rules.stream()
        .filter(rule -> rule.matches(disk))
        .map(DiskClassRule::diskClass)
        .findFirst()
        .orElse(DiskClass.DEFAULT);
  }

  boolean matches(DiskTraits disk) {
    return path.map(it -> disk.names().stream().map(Path::toString).anyMatch(it.asMatchPredicate()))
            .orElse(true)
        && (rotational.isEmpty() || rotational.equals(disk.rotational()))
        && disk.bytes() >= bytesMin
        && disk.bytes() <= bytesMax;
  }

  /**
   * Parses {@code --disk-class}, such as {@code bulk:rotational=true,min-size=2T}.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  public static DiskClassRule parse(String text) {
    try {
      String[] parts = text.split(":", 2);
      require(parts.length == 2 && !parts[1].isBlank(), "it has no condition");
      Map<String, String> values = conditions(parts[1]);
      DiskClassRule rule =
          new DiskClassRule(
              DiskClass.parse(parts[0]),
              take(values, "path").map(Pattern::compile),
              take(values, "rotational").map(DiskClassRule::flag),
              take(values, "minsize").map(ByteSizes::parse).orElse(0L),
              take(values, "maxsize").map(ByteSizes::parse).orElse(Long.MAX_VALUE));
      require(values.isEmpty(), "%s is not a key", String.join(", ", values.keySet()));
      require(rule.bytesMin <= rule.bytesMax, "min-size is above max-size");
      return rule;
    } catch (IllegalArgumentException invalid) {
      throw new IllegalArgumentException(
          "Invalid --disk-class '%s': %s. %s.".formatted(text, invalid.getMessage(), FORM),
          invalid);
    }
  }

  /** A regular expression may contain commas, so only one before a key separates. */
  private static Map<String, String> conditions(String text) {
    Map<String, String> values = new TreeMap<>();
    for (String condition : text.split(",(?=\\s*[-_A-Za-z]+\\s*=)", -1)) {
      String[] pair = condition.split("=", 2);
      require(pair.length == 2 && !pair[1].isBlank(), "'%s' has no value", condition);
      String key = pair[0].strip().toLowerCase(Locale.ROOT).replaceAll("[-_]", "");
      require(values.put(key, pair[1].strip()) == null, "%s is given twice", pair[0]);
    }
    return values;
  }

  private static Optional<String> take(Map<String, String> values, String key) {
    return Optional.ofNullable(values.remove(key));
  }

  private static boolean flag(String text) {
    return ParameterType.flag(text)
        .orElseThrow(() -> new IllegalArgumentException("rotational must be true or false"));
  }
}
