package io.ashlar;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Keeps the core deterministic. packages.txt orders the packages. */
@AnalyzeClasses(packages = "io.ashlar", importOptions = ImportOption.DoNotIncludeTests.class)
final class ArchitectureTest {

  @ArchTest
  static final ArchRule storesAndLinksSeeOnlyEncodedBlocks =
      noClasses()
          .that()
          .resideInAPackage("io.ashlar.[store|disk|wire|net]..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.ashlar.codec..");

  @ArchTest
  static final ArchRule theProtocolIsUsedThroughItsMachines =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.ashlar.protocol..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage(
              "io.ashlar.protocol.[membership|resync|comparison|snapshot|io|state|peer|replica]");

  @ArchTest
  static final ArchRule theCoreIsPure =
      noClasses()
          .that()
          .resideInAnyPackage(
              "io.ashlar.model..",
              "io.ashlar.env..",
              "io.ashlar.block..",
              "io.ashlar.codec..",
              "io.ashlar.wire..",
              "io.ashlar.protocol..",
              "io.ashlar.store..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "io.netty..",
              "java.nio.channels..",
              "java.util.concurrent..",
              "com.sun.jna..",
              "io.ashlar.sys..",
              "java.net..");

  @ArchTest
  static final ArchRule theCoreHasNoClockAndNoDice =
      noClasses()
          .that()
          .resideInAnyPackage(
              "io.ashlar.model..",
              "io.ashlar.block..",
              "io.ashlar.codec..",
              "io.ashlar.wire..",
              "io.ashlar.protocol..",
              "io.ashlar.store..",
              "io.ashlar.runtime..")
          .should()
          .callMethod(System.class, "nanoTime")
          .orShould()
          .callMethod(System.class, "currentTimeMillis")
          .orShould()
          .callMethod(Thread.class, "sleep", long.class)
          .orShould()
          .dependOnClassesThat()
          .haveFullyQualifiedName("java.util.Random")
          .orShould()
          .dependOnClassesThat()
          .haveFullyQualifiedName("java.util.UUID");

  @ArchTest
  static final ArchRule onlySysCallsNativeCode =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.ashlar.sys..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("com.sun.jna..");

  /** Whatever has a socket may know it, so it knows nobody. */
  @ArchTest
  static final ArchRule guardKnowsTheJdkAndTheLogOnly =
      classes()
          .that()
          .resideInAPackage("io.ashlar.guard..")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage("io.ashlar.guard..", "java..", "org.slf4j..");

  @ArchTest
  static final ArchRule codecKnowsBlocksAndItsLibrariesOnly =
      classes()
          .that()
          .resideInAPackage("io.ashlar.codec..")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              "io.ashlar.codec..",
              "io.ashlar.block..",
              "io.ashlar.model..",
              "java..",
              "javax.crypto..",
              "net.jpountz.lz4..",
              "com.github.luben.zstd..");

  @ArchTest
  static final ArchRule machinesAreFinal =
      classes()
          .that()
          .haveSimpleNameEndingWith("Machine")
          .should()
          .haveModifier(com.tngtech.archunit.core.domain.JavaModifier.FINAL);
}
