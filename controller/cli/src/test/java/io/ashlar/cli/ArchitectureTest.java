package io.ashlar.cli;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

/**
 * The command line knows the API, and of our own code only how sizes, parameters, images and
 * certificates are read.
 */
final class ArchitectureTest {
  @Test
  void itIsAClientAndNothingElse() {
    noClasses()
        .should()
        .dependOnClassesThat(
            com.tngtech.archunit.base.DescribedPredicate.describe(
                "are of the daemons",
                type ->
                    type.getPackageName().startsWith("io.ashlar.")
                        && !type.getPackageName().startsWith("io.ashlar.cli")
                        && !type.getName()
                            .matches(
                                "io.ashlar.(model.(ByteSizes|Durations|VolumeParameter.*|ParameterType|Invariants)|tls.Pem|internal.image.*)")))
        .check(
            new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .importPackages("io.ashlar.cli"));
  }
}
