package io.ashlar.controller.state;

import io.ashlar.model.NodeId;
import io.ashlar.model.StoredAs;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The NFS export of a shared volume, recorded while it has clients. The server runs on the node
 * that the volume is attached to.
 *
 * @param clients the nodes where the volume is published
 * @param address of the server's gateway; empty until the server has started
 * @param moving the server is being stopped, to start on another node
 */
public record Share(
    @StoredAs("clients") List<Publication> clients,
    @StoredAs("address") String address,
    @StoredAs("moving") boolean moving) {

  public static final Share UNUSED = new Share(List.of(), "", false);

  public Share {
    clients = List.copyOf(clients);
  }

  public static Share of(VolumeRecord record) {
    return record.share().orElse(UNUSED);
  }

  public Optional<Publication> client(NodeId node) {
    return clients.stream().filter(client -> client.node().equals(node)).findFirst();
  }

  public List<String> nodeNames() {
    return clients.stream().map(client -> client.node().value()).sorted().toList();
  }

  /** Whether the attached node should run the server. */
  public boolean wantsServer() {
    return !clients.isEmpty() && !moving;
  }

  public Share with(Publication client) {
    return new Share(Stream.concat(clients.stream(), Stream.of(client)).toList(), address, moving);
  }

  public Share without(String node) {
    return new Share(
        clients.stream().filter(client -> !client.node().value().equals(node)).toList(),
        address,
        moving);
  }

  public Share servedAt(String next) {
    return new Share(clients, next, false);
  }

  public Share startingMove() {
    return new Share(clients, "", true);
  }
}
