package io.ashlar.protocol.state;

import io.ashlar.model.NodeId;
import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.peer.SlowReplicaDetector;

/**
 * Records and logs the failures and latencies that requests observe. It only marks members;
 * eviction is a separate decision. Loop thread only.
 */
public final class HealthMonitor {

  private final CoordinatorStatus status;

  HealthMonitor(CoordinatorStatus status) {
    this.status = status;
  }

  /**
   * Records a response to a request that went to several members.
   *
   * @param isLast whether all required members have now responded
   */
  public void recordResponse(
      MemberLink member,
      SlowReplicaDetector.LatencyWindow window,
      SlowReplicaDetector.FanOut fanOut,
      boolean isLast) {
    boolean wasSlow = member.latency().isLagging();
    window.add(fanOut, isLast, status.now());
    if (member.latency().isLagging() && !wasSlow) {
      long replica = member.member().replica();
      NodeId node = member.member().node();
      status.log(String.format("event=member_slow replica=%x node=%s", replica, node));
    }
  }

  /** The member reported a disk failure. */
  public void memberFailed(MemberLink member) {
    status.log(String.format("event=member_failed replica=%x", member.member().replica()));
    member.health().fail();
    status.requestPass();
  }
}
