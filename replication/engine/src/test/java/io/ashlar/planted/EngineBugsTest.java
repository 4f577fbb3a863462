package io.ashlar.planted;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

final class EngineBugsTest {
  @TestFactory
  Stream<DynamicTest> everyBugApplies() throws IOException {
    return PlantedBugsTest.applyAll(
        Path.of("../../sanity-tests/planted"), Path.of("."), Path.of("../common"));
  }
}
