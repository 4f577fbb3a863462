package io.ashlar.runtime;

import io.ashlar.env.Link;
import io.ashlar.model.VolumeId;
import io.ashlar.wire.Forwarded;
import io.ashlar.wire.Message;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** A node's forwarding servers by volume, for routing incoming connections. Thread-safe. */
public final class ForwardingServers {
  private final Map<VolumeId, ForwardingServer> servers = new ConcurrentHashMap<>();

  public Optional<ForwardingServer> find(VolumeId volume) {
    return Optional.ofNullable(servers.get(volume));
  }

  void add(VolumeId volume, ForwardingServer server) {
    servers.put(volume, server);
  }

  void remove(VolumeId volume, ForwardingServer server) {
    servers.remove(volume, server);
  }

  /** Handles a connection for a volume that has no server here. */
  public static Link.Handler<Message> refusing() {
    return new Link.Handler<>() {
      @Override
      public void opened(Link<Message> link) {}

      @Override
      public void received(Link<Message> link, Message message) {
        link.send(new Forwarded.Ended(0, "no coordinator runs on that node"));
        link.close();
      }

      @Override
      public void closed(Link<Message> link, String reason) {}
    };
  }
}
