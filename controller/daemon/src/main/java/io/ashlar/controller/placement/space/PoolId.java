package io.ashlar.controller.placement.space;

import io.ashlar.model.DiskClass;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;

/** The disks of one class on one node. */
public record PoolId(NodeId node, String diskClass) {
  public static PoolId of(Member member) {
    return new PoolId(member.node(), member.pool());
  }

  /** For messages. */
  @Override
  public String toString() {
    return diskClass.equals(DiskClass.DEFAULT) ? node.value() : node + " (class " + diskClass + ")";
  }
}
