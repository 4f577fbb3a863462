package io.ashlar.cli;

import static io.ashlar.model.Invariants.require;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.Failures.Failure;
import io.ashlar.model.ByteSizes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar disk} through the API. deploy/launch sends the local forms to the node module. */
@Command(
    name = "disk",
    mixinStandardHelpOptions = true,
    description = {
      "Lists, adds, drains and removes the nodes' disks.",
      "On a node, omit --node to use its daemon directly. There, 'ashlar disk inspect PATH' also"
          + " verifies a disk."
    },
    subcommands = {
      DiskCommands.Listing.class,
      DiskCommands.Add.class,
      DiskCommands.Drain.class,
      DiskCommands.Remove.class
    })
final class DiskCommands {
  private static final View VIEW = new DiskView();

  private DiskCommands() {}

  @Command(name = "list", mixinStandardHelpOptions = true, description = "Lists disks.")
  static final class Listing extends Verb {
    @Option(names = "--node", paramLabel = "NODE", description = "Only disks of this node.")
    private String node = "";

    @Option(
        names = {"-A", "--all-nodes"},
        description = "Disks of all nodes; the default with kubectl.")
    private boolean allNodes;

    @Override
    void run(Api api) throws Failure, InterruptedException {
      require(node.isEmpty() || !allNodes, "give either --node or --all-nodes");
      JsonNode disks = api.get("/disks?node=" + Api.part(node));
      print(disks, VIEW);
      disks
          .path("missingNodes")
          .forEach(
              it ->
                  notes()
                      .println(
                          "Node " + it.asText() + " is unreachable or runs an older release."));
    }
  }

  /** A change on one node. */
  abstract static class Change extends Verb {
    @Option(
        names = "--node",
        paramLabel = "NODE",
        description = "The disk's node. Omit it only on that node.")
    String node;

    final String disks() {
      require(node != null, "name the disk's node with --node");
      return "/nodes/" + Api.part(node) + "/disks";
    }
  }

  @Command(
      name = "add",
      mixinStandardHelpOptions = true,
      description = "Adds a blank device or file to the pool.")
  static final class Add extends Change {
    @Parameters(index = "0", paramLabel = "PATH", description = "An absolute path on the node.")
    private String path;

    @Option(
        names = "--size",
        paramLabel = "SIZE",
        description = "Create a file of this size, such as 10G.")
    private String size = "0";

    @Option(names = "--erase", description = "Destroy any existing content.")
    private boolean erase;

    @Option(names = "--yes", description = "Do not ask for confirmation of --erase.")
    private boolean yes;

    @Override
    void run(Api api) throws Failure, InterruptedException {
      String disks = disks();
      if (erase && !yes) {
        Deletion.requireMeant(
            "Erase %s on node %s?".formatted(path, node), "the disk was not added");
      }
      print(
          api.ask(
              "POST",
              disks,
              object()
                  .put("path", path)
                  .put("sizeBytes", ByteSizes.parse(size))
                  .put("erase", erase)),
          VIEW);
    }
  }

  @Command(
      name = "drain",
      mixinStandardHelpOptions = true,
      description = "Moves a disk's data to the node's other disks.")
  static final class Drain extends Change {
    @Parameters(index = "0", paramLabel = "ID", description = "From 'disk list'.")
    private String id;

    @Option(names = "--no-wait", description = "Return once the drain has started.")
    private boolean noWait;

    @Option(names = "--cancel", description = "Stop the drain and use the disk again.")
    private boolean cancel;

    @Override
    void run(Api api) throws Failure, InterruptedException {

      JsonNode disk =
          api.ask("PATCH", disks() + "/" + Api.part(id), object().put("draining", !cancel));
      print(noWait || cancel ? disk : awaitDrained(api, disk), VIEW);
    }

    private JsonNode awaitDrained(Api api, JsonNode first) throws Failure, InterruptedException {
      JsonNode disk = first;
      int total = first.path("shards").asInt();
      try (ProgressLine progress = new ProgressLine(notes())) {
        while (disk.path("state").asText().equals("draining")) {
          api.pauseUnlessOver(
              (disk.path("shards") + " shards are left. " + disk.path("detail").asText()).strip());
          disk =
              api.get("/disks?node=" + Api.part(node))
                  .path("items")
                  .valueStream()
                  .filter(it -> it.path("id").asText().equals(id))
                  .findFirst()
                  .orElse(disk);
          progress.count(
              ("shards moved " + disk.path("detail").asText()).strip(),
              total - disk.path("shards").asLong(),
              total);
        }
      }
      if (!disk.path("state").asText().equals("drained")) {
        throw new Failure(
            Failures.NOT_DONE,
            "the drain did not finish: the disk is " + disk.path("state").asText(),
            "Check 'ashlar status' before you remove the disk.");
      }
      return disk;
    }
  }

  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      description = "Removes a drained or failed disk from the pool.")
  static final class Remove extends Change {
    @Parameters(index = "0", paramLabel = "ID", description = "From 'disk list'.")
    private String id;

    @Override
    void run(Api api) throws Failure, InterruptedException {
      var _ = api.ask("DELETE", disks() + "/" + Api.part(id), null);
      out().println("disk " + id + " is removed");
    }
  }
}
