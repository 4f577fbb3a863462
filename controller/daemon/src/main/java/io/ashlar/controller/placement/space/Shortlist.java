package io.ashlar.controller.placement.space;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import io.ashlar.controller.directory.NodeStatus;
import io.ashlar.controller.placement.PlacementRequest;
import io.ashlar.controller.placement.PlacementRules;
import io.ashlar.model.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Proposes a few nodes for one more replica, so that placing it does not cost a look at every node.
 * They are all in the failure domains that placement would prefer, and nodes take turns. Not
 * thread-safe.
 */
final class Shortlist {
  static final int LENGTH = 16;

  private record Site(NodeId node, String domain, int position) {}

  private record Eligible(List<Site> sites, Set<String> domains) {}

  private final Ledger ledger;
  private final HashFunction order;
  private final Map<PlacementRules, Eligible> eligible = new HashMap<>();
  private int turn;

  Shortlist(Ledger ledger, long seed) {
    this.ledger = ledger;
    this.order = Hashing.murmur3_32_fixed(Long.hashCode(seed));
  }

  List<NodeId> next(PlacementRequest request) {
    Eligible all = eligible.computeIfAbsent(request.rules(), this::allowedBy);
    List<String> used =
        request.holders().stream()
            .flatMap(it -> ledger.node(it).stream())
            .map(request.rules()::domain)
            .toList();
    int leastCrowding =
        all.domains().size() > used.size()
            ? 0
            : all.domains().stream()
                .mapToInt(it -> Collections.frequency(used, it))
                .min()
                .orElse(0);
    List<NodeId> nodes = new ArrayList<>();
    for (int seen = 0; seen < all.sites().size() && nodes.size() < LENGTH; seen++) {
      Site site = all.sites().get(Math.floorMod(turn++, all.sites().size()));
      if (Collections.frequency(used, site.domain()) == leastCrowding) {
        nodes.add(site.node());
      }
    }
    return nodes;
  }

  /** In hash order, because the nodes of a zone often have adjacent names. */
  private Eligible allowedBy(PlacementRules rules) {
    List<Site> sites = new ArrayList<>();
    for (Account account : ledger.accounts()) {
      NodeStatus node = account.node().node();
      if (node.inService()
          && account.pool().name().equals(rules.diskClass())
          && rules.violation(node).isEmpty()) {
        int position = order.hashUnencodedChars(node.id().value()).asInt();
        sites.add(new Site(node.id(), rules.domain(node), position));
      }
    }
    sites.sort(Comparator.comparingInt(Site::position));
    return new Eligible(sites, sites.stream().map(Site::domain).collect(Collectors.toSet()));
  }
}
