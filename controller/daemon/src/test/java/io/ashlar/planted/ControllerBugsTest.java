package io.ashlar.planted;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

final class ControllerBugsTest {
  @TestFactory
  Stream<DynamicTest> everyBugApplies() throws IOException {
    return PlantedBugsTest.applyAll(Path.of("../../sanity-tests/planted-controller"), Path.of("."));
  }
}
