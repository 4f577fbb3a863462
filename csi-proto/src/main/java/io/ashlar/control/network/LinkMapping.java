package io.ashlar.control.network;

import io.ashlar.control.v1.LinkReport;
import io.ashlar.control.v1.NetworkReport;
import io.ashlar.model.NodeId;
import io.ashlar.network.LinkQuality;
import java.util.HashMap;
import java.util.Map;

/** Link measurements as messages and back. */
public final class LinkMapping {
  /** Of one heartbeat. */
  public static final int LINKS_MAX = 256;

  private LinkMapping() {}

  public static LinkReport message(String peer, LinkQuality link) {
    return LinkReport.newBuilder()
        .setPeer(peer)
        .setReachable(link.reachable())
        .setLoss(link.loss())
        .setRoundTripMicros(link.roundTripMicros())
        .addAllOutageAges(link.outageAges())
        .setFrameBytes(link.frameBytes())
        .setDropsLargeFrames(link.dropsLargeFrames())
        .build();
  }

  /** By peer. */
  public static Map<NodeId, LinkQuality> links(NetworkReport report) {
    Map<NodeId, LinkQuality> links = new HashMap<>();
    report.getUnreachablePeersList().stream()
        .limit(LINKS_MAX)
        .forEach(peer -> links.put(new NodeId(peer), LinkQuality.DOWN));
    report.getLinksList().stream()
        .limit(LINKS_MAX)
        .forEach(link -> links.put(new NodeId(link.getPeer()), quality(link)));
    return links;
  }

  private static LinkQuality quality(LinkReport link) {
    return new LinkQuality(
        link.getReachable(),
        link.getLoss() > 0 ? Math.min(1, link.getLoss()) : 0,
        link.getRoundTripMicros(),
        link.getOutageAgesList().stream().limit(LinkQuality.OUTAGES_MAX).toList(),
        link.getFrameBytes(),
        link.getDropsLargeFrames());
  }
}
