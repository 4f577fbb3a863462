package io.ashlar.cli;

import io.ashlar.cli.Failures.Failure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * A group of commands for objects that are addressed by name, and the verbs that all such groups
 * share.
 */
abstract class NamedResource {
  private final String noun;
  private final String collection;
  final View view;

  NamedResource(String noun, String collection, View view) {
    this.noun = noun;
    this.collection = collection;
    this.view = view;
  }

  final String path(String name) {
    return collection + "/" + Api.part(name);
  }

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "Lists ${PARENT-COMMAND-NAME}s.")
  static final class Listing extends Verb {
    @ParentCommand private NamedResource resource;

    @Override
    void run(Api api) throws Failure, InterruptedException {
      print(api.get(resource.collection), resource.view);
    }
  }

  /** A command about one object. */
  abstract static class ObjectVerb extends Verb {
    @ParentCommand NamedResource resource;

    @Parameters(index = "0", paramLabel = "NAME", description = "Its name.")
    String name;
  }

  @Command(
      name = "get",
      mixinStandardHelpOptions = true,
      description = "Shows one ${PARENT-COMMAND-NAME}.")
  static final class Get extends ObjectVerb {
    @Override
    void run(Api api) throws Failure, InterruptedException {
      print(api.get(resource.path(name)), resource.view);
    }
  }

  /** Each subclass describes what the deletion leaves behind. */
  abstract static class Removal extends ObjectVerb {
    @Override
    final void run(Api api) throws Failure, InterruptedException {
      var _ = api.ask("DELETE", resource.path(name), null);
      out().println(resource.noun + " " + name + " is deleted");
    }
  }
}
