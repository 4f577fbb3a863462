package io.ashlar.sanity.checks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Which feature each of the product's Java files belongs to. */
record FeatureMap(List<Row> rows) {
  static final String FILE = "sanity-tests/features.txt";

  private static final Pattern ROW =
      Pattern.compile("([a-z0-9.]+?)(?:\\.([A-Z*][\\w*]*))? +([A-Z_]+)");
  private static final Pattern PRODUCT_FILE =
      Pattern.compile("(?!sanity-tests/).*/src/main/java/io/ashlar/(.+)/([\\w-]+)\\.java");

  /**
   * @param classes a glob for some classes of the package, or empty for the package itself
   */
  record Row(String inPackage, String classes, ProductFeature feature) {
    boolean isPackage() {
      return classes.isEmpty();
    }

    String name() {
      return isPackage() ? inPackage : inPackage + "." + classes;
    }
  }

  static FeatureMap read(Path top) throws IOException {
    List<Row> rows = new ArrayList<>();
    for (String line : Files.readAllLines(top.resolve(FILE))) {
      if (!line.isBlank() && !line.startsWith("#")) {
        rows.add(parse(line));
      }
    }
    return new FeatureMap(rows);
  }

  private static Row parse(String line) throws IOException {
    Matcher fields = ROW.matcher(line.strip());
    if (fields.matches()) {
      for (ProductFeature feature : ProductFeature.values()) {
        if (feature.name().equals(fields.group(3))) {
          return new Row(fields.group(1), orEmpty(fields.group(2)), feature);
        }
      }
    }
    throw new IOException(
        "%s: '%s' is not a package or class and a ProductFeature".formatted(FILE, line));
  }

  private static String orEmpty(String group) {
    return group == null ? "" : group;
  }

  static boolean isProductCode(String file) {
    return PRODUCT_FILE.matcher(file).matches();
  }

  /**
   * The row of the file's class, or else of its package or the nearest one above.
   *
   * @param file relative to the checkout
   */
  Optional<Row> rowOf(String file) {
    Matcher name = PRODUCT_FILE.matcher(file);
    if (!name.matches()) {
      return Optional.empty();
    }
    String inPackage = name.group(1).replace('/', '.');
    for (Row row : rows) {
      if (row.inPackage.equals(inPackage)
          && name.group(2).matches(row.classes.replace("*", ".*"))) {
        return Optional.of(row);
      }
    }
    return rows.stream()
        .filter(row -> row.isPackage() && (inPackage + ".").startsWith(row.inPackage + "."))
        .max(Comparator.comparingInt(row -> row.inPackage.length()));
  }
}
