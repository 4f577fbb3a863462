package io.ashlar.store;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** What the store hides (docs/internals/store.md). */
@AnalyzeClasses(packages = "io.ashlar", importOptions = ImportOption.DoNotIncludeTests.class)
final class StoreArchitectureTest {
  private static final String ROOT = "io.ashlar.store";

  @ArchTest
  static final ArchRule internalsStayInside =
      noClasses()
          .that()
          .resideOutsideOfPackage(ROOT + "..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage(
              ROOT + ".[map|format|segment|read|replica|log|checkpoint|recovery|gc|scrub]");

  /** The methods that take or return a page as an int reach only the first 16 TiB. */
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
}
