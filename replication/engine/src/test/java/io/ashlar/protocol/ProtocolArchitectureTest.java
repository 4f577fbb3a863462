package io.ashlar.protocol;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.ashlar.protocol.machine.CoordinatorMachine;
import io.ashlar.protocol.machine.ReplicaMachine;

/** The two machines are on top; the other types of the root package are shared by all layers. */
@AnalyzeClasses(packages = "io.ashlar", importOptions = ImportOption.DoNotIncludeTests.class)
final class ProtocolArchitectureTest {
  private static final DescribedPredicate<JavaClass> MACHINES =
      belongToAnyOf(CoordinatorMachine.class, ReplicaMachine.class);

  /** Also keeps the subpackages internal: no class outside the protocol is in any layer. */
  @ArchTest
  static final ArchRule direction =
      layeredArchitecture()
          .consideringAllDependencies()
          .layer("machines")
          .definedBy(MACHINES)
          .layer("membership")
          .definedBy("io.ashlar.protocol.membership")
          .layer("resync")
          .definedBy("io.ashlar.protocol.resync")
          .layer("comparison")
          .definedBy("io.ashlar.protocol.comparison.internal")
          .layer("snapshot")
          .definedBy("io.ashlar.protocol.snapshot")
          .layer("io")
          .definedBy("io.ashlar.protocol.io")
          .layer("state")
          .definedBy("io.ashlar.protocol.state")
          .layer("peer")
          .definedBy("io.ashlar.protocol.peer")
          .layer("replica")
          .definedBy("io.ashlar.protocol.replica")
          .whereLayer("membership")
          .mayOnlyBeAccessedByLayers("machines")
          .whereLayer("resync")
          .mayOnlyBeAccessedByLayers("machines", "membership")
          .whereLayer("comparison")
          .mayOnlyBeAccessedByLayers("machines")
          .whereLayer("snapshot")
          .mayOnlyBeAccessedByLayers("machines", "comparison", "membership", "resync")
          .whereLayer("io")
          .mayOnlyBeAccessedByLayers("machines", "comparison", "membership", "resync", "snapshot")
          .whereLayer("state")
          .mayOnlyBeAccessedByLayers(
              "machines", "comparison", "membership", "resync", "snapshot", "io")
          .whereLayer("peer")
          .mayOnlyBeAccessedByLayers(
              "machines", "comparison", "membership", "resync", "snapshot", "io", "state")
          .whereLayer("replica")
          .mayOnlyBeAccessedByLayers("machines");

  @ArchTest
  static final ArchRule componentsDoNotUseTheMachines =
      noClasses()
          .that(resideInAPackage("io.ashlar.protocol..").and(not(MACHINES)))
          .should()
          .dependOnClassesThat(MACHINES);

  @ArchTest
  static final ArchRule noCycles =
      slices().matching("io.ashlar.protocol.(*)..").should().beFreeOfCycles();
}
