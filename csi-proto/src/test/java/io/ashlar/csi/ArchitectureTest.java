package io.ashlar.csi;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

/**
 * csi-proto knows of the other modules what sockets do about strangers; what controllers and nodes
 * say to each other is in the model's words too.
 */
final class ArchitectureTest {
  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.ashlar");

  private static void neverKnows(String from, String... to) {
    noClasses()
        .that()
        .resideInAPackage(from)
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(to)
        .check(CLASSES);
  }

  @Test
  void csiProtoKnowsNothingOfStorage() {
    neverKnows(
        "io.ashlar.[csi|control|pluginregistration|grpc|http]..",
        "io.ashlar.env..",
        "io.ashlar.block..",
        "io.ashlar.sys..");
  }

  @Test
  void onlyWhatNodesAndControllersSayKnowsTheModel() {
    neverKnows("io.ashlar.[csi|pluginregistration|grpc|http]..", "io.ashlar.model..");
    neverKnows("io.ashlar.control.v1..", "io.ashlar.model..");
  }
}
