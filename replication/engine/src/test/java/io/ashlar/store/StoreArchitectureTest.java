package io.ashlar.store;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.List;
import java.util.Set;

/** The direction of dependencies inside the store (docs/internals/store.md). */
@AnalyzeClasses(packages = "io.ashlar", importOptions = ImportOption.DoNotIncludeTests.class)
final class StoreArchitectureTest {
  private static final String ROOT = "io.ashlar.store";

  /** From the bottom. The root package holds two layers: the ports and the entry points. */
  private static final List<String> LAYERS =
      List.of(
          "ports",
          "map",
          "format",
          "segment",
          "read",
          "replica",
          "log",
          "checkpoint",
          "recovery",
          "gc",
          "scrub",
          "engine",
          "entry points",
          "pool");

  private static final Set<String> PORTS =
      Set.of(
          "DiskIdentity",
          "ReadAgain",
          "ReplicaStore",
          "ScrubPlan",
          "StoreCounters",
          "StoreEngine",
          "StoreOpenException",
          "StoreOptions",
          "UnderWay");

  @ArchTest
  static final ArchRule noCycles = slices().matching(ROOT + ".(*)..").should().beFreeOfCycles();

  @ArchTest
  static final ArchRule internalsStayInside =
      noClasses()
          .that()
          .resideOutsideOfPackage(ROOT + "..")
          .should()
          .dependOnClassesThat(in(LAYERS.subList(1, LAYERS.indexOf("entry points"))));

  /** The released methods that take or return a page as an int reach only the first 16 TiB. */
  @ArchTest
  static final ArchRule pageNumbersAreLong =
      noClasses()
          .that()
          .doNotHaveSimpleName("Segments")
          .and()
          .doNotHaveSimpleName("Leaf")
          .and()
          .doNotHaveSimpleName("NodeWord")
          .should()
          .callMethodWhere(
              DescribedPredicate.describe(
                  "the page is an int",
                  call ->
                      call.getTarget()
                          .getFullName()
                          .matches(
                              ".*\\.(Segments\\.(diskPage|segmentOf|pin|unpin|addLive|addCheckpointPiece)\\(int"
                                  + "|(Place|NodeWord)\\.(of\\(int|page\\(|place\\()).*")));

  @ArchTest
  static void layersDependOnlyOnLowerOnes(JavaClasses classes) {
    assertThat(
            classes.stream()
                .map(StoreArchitectureTest::layer)
                .filter(layer -> !layer.isEmpty())
                .distinct())
        .containsExactlyInAnyOrderElementsOf(LAYERS);
    for (int i = 1; i < LAYERS.size(); i++) {
      noClasses()
          .that(in(LAYERS.subList(i - 1, i)))
          .should()
          .dependOnClassesThat(in(LAYERS.subList(i, LAYERS.size())))
          .check(classes);
    }
  }

  private static DescribedPredicate<JavaClass> in(List<String> layers) {
    return DescribedPredicate.describe("are in " + layers, type -> layers.contains(layer(type)));
  }

  /** Empty for a class outside the store. */
  private static String layer(JavaClass type) {
    String name = type.getBaseComponentType().getName();
    if (!name.startsWith(ROOT + ".")) {
      return "";
    }
    String first = name.substring(ROOT.length() + 1).split("[.$]", 2)[0];
    if (!type.getPackageName().equals(ROOT)) {
      return first.equals("internal") ? "ports" : first;
    }
    return PORTS.contains(first) ? "ports" : "entry points";
  }
}
