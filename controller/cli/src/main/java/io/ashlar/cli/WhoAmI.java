package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.Failures.Failure;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code ashlar whoami}. */
@Command(
    name = "whoami",
    mixinStandardHelpOptions = true,
    description = "Shows your user name and role.")
final class WhoAmI extends Verb {
  @Override
  void run(Api api) throws Failure, InterruptedException {
    JsonNode me = api.get("/whoami");
    print(
        me,
        Format.aligned(
            List.of(
                List.of("User:", me.path("user").asText()),
                List.of("Role:", me.path("role").asText()))));
  }
}
