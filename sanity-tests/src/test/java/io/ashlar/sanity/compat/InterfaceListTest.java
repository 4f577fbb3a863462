package io.ashlar.sanity.compat;

import static io.ashlar.sanity.compat.InterfaceList.breakingChanges;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The comparison accepts additions and reports breaking changes. */
final class InterfaceListTest {
  @Test
  void aFlagMayGainAnAliasButNotBeRenamed() {
    Set<String> released = command(false, "--size");
    assertThat(breakingChanges(released, command(false, "--size", "--bytes"))).isEmpty();
    assertThat(breakingChanges(released, command(false, "--bytes")))
        .containsExactly("removed: create --size VALUE");
  }

  @Test
  void aFlagMayBecomeOptionalButNotRequired() {
    Set<String> optional = command(false, "--size");
    Set<String> required = command(true, "--size");
    assertThat(breakingChanges(required, optional)).isEmpty();
    assertThat(breakingChanges(optional, required))
        .containsExactly("new requirement: create requires --size");
    assertThat(breakingChanges(Set.of(), required)).as("a new command").isEmpty();
  }

  @Test
  void aJsonFieldKeepsItsType() throws IOException {
    assertThat(breakingChanges(api("integer", ""), api("string", "")))
        .containsExactly(
            "removed: POST /v 200.size: integer", "removed: POST /v request.size: integer");
  }

  @Test
  void requiredFieldsBindTheSenderOnly() throws IOException {
    Set<String> optional = api("integer", "");
    Set<String> required = api("integer", "size");
    assertThat(breakingChanges(optional, required))
        .containsExactly("new requirement: POST /v request requires size");
    assertThat(breakingChanges(required, optional))
        .containsExactly("removed: POST /v 200.size is always present");
  }

  private static Set<String> command(boolean required, String... names) {
    OptionSpec option = OptionSpec.builder(names).type(String.class).required(required).build();
    return CommandFacts.describe("create", new CommandLine(CommandSpec.create().addOption(option)));
  }

  private static Set<String> api(String type, String required) throws IOException {
    String document =
        """
        paths: {/v: {post: {requestBody: {$ref: "#/body"}, responses: {"200": {$ref: "#/body"}}}}}
        body: {content: {application/json: {schema: {properties: {size: {type: %s}}, required: [%s]}}}}
        """
            .formatted(type, required);
    return SchemaFacts.ofOpenApi(new YAMLMapper().readTree(document));
  }
}
