package io.ashlar.controller.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.cluster.tenancy.DataRoute;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** data-access.txt is complete. {@link ApiMatrixTest} shows that api-access.txt has every route. */
final class DataAccessTableTest {
  static List<List<String>> rows(String table) throws IOException {
    return Files.readAllLines(Path.of("src/test/resources", table)).stream()
        .filter(it -> !it.startsWith("#"))
        .map(it -> List.of(it.split(" \\| ", -1)))
        .toList();
  }

  @Test
  void everyWayMeetsEveryRule() throws IOException {
    for (DataRoute way : DataRoute.values()) {
      assertThat(
              rows("data-access.txt").stream()
                  .filter(it -> it.getFirst().equals(way.name()))
                  .map(it -> it.get(1)))
          .as("%s", way)
          .containsOnly("right", "namespace", "mode", "quota");
    }
  }

  @Test
  void everyRouteIsTriedOrMovesNoData() throws IOException {
    List<String> listed =
        rows("data-access.txt").stream().map(it -> it.get(it.size() > 3 ? 3 : 1)).toList();

    assertThat(
            rows("api-access.txt").stream()
                .map(it -> it.get(1))
                .filter(route -> !route.matches("(GET|DELETE) .*"))
                .filter(route ->
                    listed.stream()
                        .noneMatch(
                            it -> it.matches(route.replaceAll("\\{\\w+}", "[^/ ]+") + "( .*)?"))))
        .as("routes that data-access.txt lacks")
        .isEmpty();
  }
}
