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
    description = {
      "Lists, cordons and drains nodes.",
      "With options and no subcommand, this runs the node daemon."
    },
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

  @Command(name = "list", mixinStandardHelpOptions = true, description = "Lists all nodes.")
  static final class Listing extends Verb {
    @Override
    void run(Api api) throws Failure, InterruptedException {
      print(api.get("/nodes"), VIEW);
    }
  }

  /** A command about one node, which it prints in the end. */
  abstract static class NodeVerb extends Verb {
    @Parameters(paramLabel = "NAME", description = "The node's name.")
    private String name;

    final String path() {
      return "/nodes/" + Api.part(name);
    }

    final JsonNode schedule(Api api, String scheduling) throws Failure, InterruptedException {
      return api.ask("PATCH", path(), object().put("scheduling", scheduling));
    }
  }

  @Command(
      name = "cordon",
      mixinStandardHelpOptions = true,
      description = "Stops placing new replicas on a node.")
  static final class Cordon extends NodeVerb {
    @Override
    void run(Api api) throws Failure, InterruptedException {
      print(schedule(api, "cordoned"), VIEW);
    }
  }

  @Command(
      name = "uncordon",
      mixinStandardHelpOptions = true,
      description = "Undoes a cordon, or stops a drain.")
  static final class Uncordon extends NodeVerb {
    @Override
    void run(Api api) throws Failure, InterruptedException {
      print(schedule(api, "active"), VIEW);
    }
  }

  @Command(
      name = "drain",
      mixinStandardHelpOptions = true,
      description = {
        "Moves all replicas off a node, without interrupting I/O.",
        "A replica is removed once its replacement is in sync. It stays if no other node is"
            + " eligible."
      })
  static final class Drain extends NodeVerb {
    @Option(names = "--wait", description = "Wait until the node has no replicas.")
    private boolean wait;

    @Override
    void run(Api api) throws Failure, InterruptedException {
      JsonNode node = schedule(api, "draining");
      int total = node.path("copies").asInt();
      try (ProgressLine progress = new ProgressLine(notes())) {
        while (wait && node.path("copies").asInt() > 0) {
          api.pauseUnlessOver("replicas left on the node: " + node.path("copies").asInt());
          node = api.get(path());
          progress.count("replicas moved", Math.max(0, total - node.path("copies").asInt()), total);
        }
      }
      print(node, VIEW);
    }
  }

  @Command(
      name = "delete",
      mixinStandardHelpOptions = true,
      description = {
        "Removes a lost node from the cluster.",
        "It must be unreachable, with no replicas or attachments."
      })
  static final class Delete extends NodeVerb {
    @Override
    void run(Api api) throws Failure, InterruptedException {
      var _ = api.ask("DELETE", path(), null);
      out().println("the node is forgotten");
    }
  }

  @Command(name = "get", mixinStandardHelpOptions = true, description = "Shows one node.")
  static final class Get extends NodeVerb {
    @Override
    void run(Api api) throws Failure, InterruptedException {
      print(api.get(path()), VIEW);
    }
  }
}
