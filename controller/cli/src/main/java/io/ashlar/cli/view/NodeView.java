package io.ashlar.cli.view;

import io.ashlar.cli.client.generated.Node;
import io.ashlar.cli.client.generated.PeerLink;
import io.ashlar.cli.client.generated.Pool;
import io.ashlar.cli.client.generated.Scheduling;
import io.ashlar.model.ByteSizes;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;

/** Nodes as text. */
public final class NodeView implements View<Node> {
  @Override
  public List<String> columns() {
    return List.of(
        "NAME",
        "STATE",
        "SIZE",
        "FREE",
        "COPIES",
        "ATTACHED",
        "VERSION",
        "ZONE",
        "FRONT-END",
        "LINKS");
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
        frontEnd(node),
        links(node));
  }

  /** The faulty ones: "lossy:node3", or "lossy (at fault)" on the node that causes them. */
  private static String links(Node node) {
    List<PeerLink> links = node.links().orElse(List.of());
    List<PeerLink> faulty = links.stream().filter(it -> !it.state().equals("ok")).toList();
    if (faulty.isEmpty()) {
      return links.isEmpty() ? "-" : "ok";
    }
    PeerLink first = faulty.getFirst();
    return node.linkAtFault().orElse(false)
        ? first.state() + " (at fault)"
        : first.state() + ":" + first.peer() + (faulty.size() > 1 ? "+" + (faulty.size() - 1) : "");
  }

  private static String describe(PeerLink link) {
    return link.state().equals("ok")
        ? String.format(
            Locale.ROOT,
            "%s ok, round trip %.2f ms, MTU %d",
            link.peer(),
            link.roundTripMicros() / 1000.0,
            link.mtu())
        : "%s %s, %s".formatted(link.peer(), link.state(), link.detail());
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
    return ByteSizes.text(node.pools().stream().mapToLong(bytes).sum());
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
          "%s, %s free%s%s"
              .formatted(
                  ByteSizes.text(pool.totalBytes()),
                  ByteSizes.text(pool.freeBytes()),
                  pool.reservedBytes()
                      .map(it -> ", " + Sizes.used(pool.totalBytes(), pool.freeBytes(), it))
                      .orElse(""),
                  pool.failed() ? ", failed" : ""));
    }
    lines.add(
        "Copies", node.copies() + ", " + ByteSizes.text(node.provisionedBytes()) + " provisioned");
    node.disks()
        .orElse(List.of())
        .forEach(it ->
            lines.add(
                "Disk",
                it.path() + " " + it.state() + it.diskClass().map(DiskView::classNote).orElse("")));
    lines.add("Attached", node.attached());
    node.topology().forEach((key, value) -> lines.add("Topology", key + "=" + value));
    lines.add("Replication", node.replicationAddress());
    node.links().orElse(List.of()).forEach(link -> lines.add("Link", describe(link)));
    return lines.text();
  }
}
