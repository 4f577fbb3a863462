package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.Failures.Failure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar node}; without one of these verbs that is the node daemon (deploy/launch). */
@Command(
    name = "node",
    mixinStandardHelpOptions = true,
    description = "The nodes of the cluster.",
    subcommands = {
      NodeCommands.Listing.class,
      NodeCommands.Get.class,
      NodeCommands.Cordon.class,
      NodeCommands.Uncordon.class,
      NodeCommands.Drain.class,
      NodeCommands.Delete.class,
      NodeToken.class
    })
final class NodeCommands {
  private static final View VIEW = new NodeView();

  /** All of them. */
  @Command(name = "list", mixinStandardHelpOptions = true, description = "Lists all nodes.")
  static final class Listing extends Verb {
    @Override
    void run(Api api) throws Failure, InterruptedException {
      print(api.get("/nodes"), VIEW);
    }
  }

  /** A command about one node, which it prints in the end. */
  abstract static class NodeVerb extends Verb {
    @Parameters(paramLabel = "NAME", description = "Of the node.")
    private String name;

    final String path() {
      return "/nodes/" + Api.part(name);
    }

    final JsonNode schedule(Api api, String scheduling) throws Failure, InterruptedException {
      return api.ask("PATCH", path(), object().put("scheduling", scheduling));
    }
  }

  /** No more copies. */
  @Command(
      name = "cordon",
      mixinStandardHelpOptions = true,
      description = "Gives a node no more copies; those that it has stay, and so do attachments.")
  static final class Cordon extends NodeVerb {
    @Override
    void run(Api api) throws Failure, InterruptedException {
      print(schedule(api, "cordoned"), VIEW);
    }
  }

  /** As before. */
  @Command(
      name = "uncordon",
      mixinStandardHelpOptions = true,
      description = "Lets a node take copies again; those that have not left yet stay.")
  static final class Uncordon extends NodeVerb {
    @Override
    void run(Api api) throws Failure, InterruptedException {
      print(schedule(api, "active"), VIEW);
    }
  }

  /** No copies at all. */
  @Command(
      name = "drain",
      mixinStandardHelpOptions = true,
      description = {
        "Has all copies on a node go to others, one by one, in use or not.",
        "A copy leaves when its successor is in sync. Where there is no other node for it, it"
            + " stays."
      })
  static final class Drain extends NodeVerb {
    @Option(names = "--wait", description = "Wait until the node has no copy any more.")
    private boolean wait;

    @Override
    void run(Api api) throws Failure, InterruptedException {
      JsonNode node = schedule(api, "draining");
      while (wait && node.path("copies").asInt() > 0) {
        api.pauseUnlessOver(node.path("copies").asInt() + " copies are there still");
        node = api.get(path());
      }
      print(node, VIEW);
    }
  }

  /** No node any more. */
  @Command(
      name = "delete",
      mixinStandardHelpOptions = true,
      description = {
        "Forgets a node that is gone for good.",
        "One that is alive, or that volumes still have a copy on, stays."
      })
  static final class Delete extends NodeVerb {
    @Override
    void run(Api api) throws Failure, InterruptedException {
      var _ = api.ask("DELETE", path(), null);
      out().println("the node is forgotten");
    }
  }

  /** One of them. */
  @Command(name = "get", mixinStandardHelpOptions = true, description = "Shows one node.")
  static final class Get extends NodeVerb {
    @Override
    void run(Api api) throws Failure, InterruptedException {
      print(api.get(path()), VIEW);
    }
  }
}
