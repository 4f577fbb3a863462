package io.ashlar.sanity.checks;

import static io.ashlar.sanity.fixture.Checkout.TOP;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.checks.Check.Tier;
import io.ashlar.sanity.checks.FeatureMap.Row;
import io.ashlar.sanity.tour.Visits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every product package has a feature, every feature a check, and every check covers something. */
final class FeatureMapTest {
  private static final Set<String> NOT_SOURCES = Set.of(".git", "target", "node_modules");

  private static FeatureMap map;
  private static List<Definition> checks;
  private static List<String> files;
  private static List<String> productFiles;

  @BeforeAll
  static void read() throws IOException {
    map = FeatureMap.read(TOP);
    checks = Catalog.read(TOP);
    files = filesIn(TOP).map(file -> TOP.relativize(file).toString()).toList();
    productFiles = files.stream().filter(FeatureMap::isProductCode).toList();
  }

  private static Stream<Path> filesIn(Path directory) throws IOException {
    Stream.Builder<Path> found = Stream.builder();
    try (Stream<Path> entries = Files.list(directory)) {
      for (Path entry : entries.toList()) {
        if (!Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
          found.add(entry);
        } else if (!NOT_SOURCES.contains(entry.getFileName().toString())) {
          filesIn(entry).forEach(found);
        }
      }
    }
    return found.build();
  }

  @Test
  void everyProductFileHasAFeature() {
    assertThat(productFiles).isNotEmpty();
    assertThat(productFiles.stream().filter(file -> map.rowOf(file).isEmpty()))
        .as("files whose package needs a row in " + FeatureMap.FILE)
        .isEmpty();
  }

  @Test
  void everyRowIsTheFirstForSomeFile() {
    List<Row> used = productFiles.stream().flatMap(file -> map.rowOf(file).stream()).toList();
    assertThat(map.rows().stream().filter(row -> !used.contains(row))).as("unused rows").isEmpty();
    assertThat(map.rows()).extracting(Row::name).doesNotHaveDuplicates();
  }

  /** Simulators, guests, benchmarks and the checks of every CI run do not count. */
  @Test
  void everyFeatureHasACheckOnRealDaemons() {
    assertThat(
            checks.stream()
                .filter(check -> check.startsDaemons() && check.isIn(Tier.ROTATING, Tier.NIGHTLY))
                .flatMap(check -> check.covers().stream()))
        .contains(ProductFeature.values());
  }

  @Test
  void everyFeatureMeetsRealDaemonsInEveryCiRun() {
    assertThat(
            checks.stream()
                .filter(
                    check -> check.startsDaemons() && check.isIn(Tier.DEFAULT, Tier.CI, Tier.SHORT))
                .flatMap(check -> check.covers().stream()))
        .contains(ProductFeature.values());
  }

  @Test
  void theTourHasOneMethodForEachFeatureThatItCovers() throws ClassNotFoundException {
    Definition tour =
        checks.stream().filter(it -> it.shortName().equals("tour")).findFirst().orElseThrow();
    assertThat(
            Stream.of(Class.forName("io.ashlar.sanity.tour.TourTest").getDeclaredMethods())
                .filter(method -> method.isAnnotationPresent(Test.class))
                .map(method -> method.getAnnotation(Visits.class).value()))
        .containsExactlyInAnyOrderElementsOf(tour.covers());
  }

  @Test
  void everyCheckCoversSomething() {
    for (Definition check : checks) {
      assertThat(check.covers().size() + check.paths().size())
          .as("the features and paths of " + check.name())
          .isPositive();
      assertThat(check.paths())
          .as("the paths of %s match a file", check.name())
          .allMatch(path -> files.stream().anyMatch(path.asPredicate()));
    }
  }

  @Test
  void onlyChecksOfWholeModulesSelectProductCodeByPath() {
    for (Definition check : checks) {
      if (check.startsDaemons() && !check.isIn(Tier.DEFAULT, Tier.CI)) {
        assertThat(check.paths())
            .as("%s must name the features of Java files", check.name())
            .noneMatch(path -> productFiles.stream().anyMatch(path.asPredicate()));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "ScheduleExpiry,backup-proof",
    "TrashService,undo",
    "StaleReplicaRules,reverted-node"
  })
  void aClassSelectsTheCheckThatProvesIt(String type, String check) throws IOException {
    Changes changes =
        new Changes(
            TOP, map, files.stream().filter(it -> it.endsWith("/" + type + ".java")).toList());
    assertThat(changes.affected(checks))
        .extracting(Definition::shortName)
        .contains(check)
        .doesNotContain("shared");
  }

  @Test
  void theManualListsEveryFeature() throws IOException {
    StringBuilder page =
        new StringBuilder(
            """
            # Features, packages and checks

            Names are relative to `io.ashlar`. A subpackage or a class is listed only if its feature differs from that of its package.
            The checks of every CI run that cover all code are left out.

            <!-- Generated from sanity-tests/features.txt and @Check: run FeatureMapTest with -Dashlar.updateDocs=true. -->
            """);
    for (ProductFeature feature : ProductFeature.values()) {
      page.append(
          "\n## %s\n\n%s.\n\n- Code: %s\n- Checks: %s\n"
              .formatted(feature, feature.summary, codeOf(feature), checksOf(feature)));
    }
    Path file = TOP.resolve("docs/internals/features.md");
    if (Boolean.getBoolean("ashlar.updateDocs")) {
      Files.writeString(file, page);
    }
    assertThat(Files.readString(file))
        .as("regenerate with -Dashlar.updateDocs=true")
        .isEqualTo(page.toString());
  }

  private static String codeOf(ProductFeature feature) {
    return map.rows().stream()
        .filter(row -> row.feature() == feature)
        .map(row -> "`" + row.name() + "`")
        .collect(joining(", "));
  }

  private static String checksOf(ProductFeature feature) {
    return checks.stream()
        .filter(check -> check.covers().contains(feature))
        .map(check -> "`" + check.shortName() + "`")
        .sorted()
        .collect(joining(", "));
  }
}
