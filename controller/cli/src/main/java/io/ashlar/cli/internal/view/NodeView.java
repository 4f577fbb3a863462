package io.ashlar.cli.internal.view;

import io.ashlar.cli.internal.client.generated.Node;
import io.ashlar.cli.internal.client.generated.Pool;
import io.ashlar.cli.internal.client.generated.Scheduling;
import java.util.List;
import java.util.function.ToLongFunction;

/** Nodes as text. */
public final class NodeView implements View<Node> {
  @Override
  public List<String> columns() {
    return List.of(
        "NAME", "STATE", "SIZE", "FREE", "COPIES", "ATTACHED", "VERSION", "ZONE", "FRONT-END");
  }

  @Override
  public List<String> row(Node node) {
    return List.of(
        node.name(),
        state(node),
        poolSum(node, Pool::totalBytes),
        poolSum(node, Pool::freeBytes),
        Long.toString(node.copies()),
        Long.toString(node.attached()),
        node.version(),
        Tables.orDash(node.zone().orElse("")),
        frontEnd(node));
  }

  private static String frontEnd(Node node) {
    return Tables.orDash(node.frontEnd().orElse(""))
        + (node.frontEndWarning().isPresent() ? " (limited)" : "");
  }

  private static String state(Node node) {
    return (node.reachable() ? "reachable" : "silent")
        + (node.scheduling().is(Scheduling.ACTIVE) ? "" : ", " + node.scheduling())
        + (node.computeOnly().orElse(false) ? ", compute-only" : "");
  }

  private static String poolSum(Node node, ToLongFunction<Pool> bytes) {
    return Sizes.text(node.pools().stream().mapToLong(bytes).sum());
  }

  @Override
  public String details(Node node) {
    Details lines =
        new Details()
            .add("Name", node.name())
            .add("State", state(node))
            .add("Version", node.version())
            .add("Front-end", frontEnd(node));
    node.frontEndWarning().ifPresent(warning -> lines.add("Warning", warning));
    for (Pool pool : node.pools()) {
      lines.add(
          "Pool " + pool.name(),
          "%s, %s free%s"
              .formatted(
                  Sizes.text(pool.totalBytes()),
                  Sizes.text(pool.freeBytes()),
                  pool.failed() ? ", failed" : ""));
    }
    lines.add(
        "Copies", node.copies() + ", " + Sizes.text(node.provisionedBytes()) + " provisioned");
    node.disks()
        .orElse(List.of())
        .forEach(
            it ->
                lines.add(
                    "Disk",
                    it.path()
                        + " "
                        + it.state()
                        + it.diskClass().map(DiskView::classNote).orElse("")));
    lines.add("Attached", node.attached());
    node.topology().forEach((key, value) -> lines.add("Topology", key + "=" + value));
    return lines.add("Replication", node.replicationAddress()).text();
  }
}
