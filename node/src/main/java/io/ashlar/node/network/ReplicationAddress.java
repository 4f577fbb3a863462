package io.ashlar.node.network;

import io.ashlar.control.HostPort;
import io.ashlar.network.LocalAddress;
import io.ashlar.network.NetworkSelector;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Where this node serves replication: its address in the storage network, or the configured one
 * until it has such an address. An address that disappears is kept until another matches, so a
 * failed link never moves replication to the applications' network. Confined to one thread at a
 * time.
 */
final class ReplicationAddress {
  @FunctionalInterface
  interface Addresses {
    List<LocalAddress> get() throws IOException;
  }

  private final Optional<NetworkSelector> selector;
  private final HostPort configured;
  private final Addresses local;
  private Optional<String> selected = Optional.empty();
  private boolean missing;

  ReplicationAddress(Optional<NetworkSelector> selector, HostPort configured, Addresses local) {
    this.selector = selector;
    this.configured = configured;
    this.local = local;
  }

  /** Looks at the machine's interfaces. */
  void refresh() throws IOException {
    if (selector.isEmpty()) {
      return;
    }
    List<String> hosts =
        selector.get().matches(local.get(), configured.host().contains(":")).stream()
            .map(LocalAddress::host)
            .toList();
    missing = hosts.isEmpty();
    if (!missing && selected.filter(hosts::contains).isEmpty()) {
      selected = Optional.of(hosts.getFirst());
    }
  }

  HostPort current() {
    return selected.map(host -> new HostPort(host, configured.port())).orElse(configured);
  }

  /** Empty unless it was selected from the storage network. */
  Optional<String> storageHost() {
    return selected;
  }

  /** The selector, if it matches nothing now. */
  String missingNetwork() {
    return missing ? selector.orElseThrow().toString() : "";
  }
}
