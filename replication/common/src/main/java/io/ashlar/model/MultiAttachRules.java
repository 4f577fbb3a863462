package io.ashlar.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The membership changes of a volume that is attached to several nodes. The controller adds and
 * revokes attachments. The nodes compete for the coordinator's role whenever it is vacant. Pure.
 */
public final class MultiAttachRules {
  private MultiAttachRules() {}

  /** Attaches the volume to one more node, or again to a node that has rebooted. */
  public static Membership added(Membership before, NodeId node, String bootId, boolean readOnly) {
    long generation = before.generation() + 1;
    List<MultiAttachment> next = new ArrayList<>(before.multiAttachments());
    next.removeIf(it -> it.node().equals(node));
    next.add(new MultiAttachment(node, bootId, generation, readOnly, false));
    return before.withAttachment(before.attachment(), generation).withMultiAttachments(next);
  }

  /**
   * Revokes a node's attachment. The new epoch reaches the replicas, which exposes a restored
   * record that still has it.
   */
  public static Membership revoked(Membership before, NodeId node) {
    return mapped(before, it -> it.node().equals(node) ? it.left() : it)
        .withEpoch(before.epoch() + 1);
  }

  /** Removes revoked attachments that have no write in flight. */
  public static Membership removed(Membership before, Predicate<NodeId> drained) {
    return before.withMultiAttachments(
        before.multiAttachments().stream()
            .filter(it -> !(it.leaving() && drained.test(it.node())))
            .toList());
  }

  /**
   * Records a coordinator's node as the attached one. A maintenance coordinator leaves the role
   * vacant, so that any node with a device can take it.
   */
  public static Membership opened(Membership before, NodeId node, boolean servesDevice) {
    return withRole(
        before,
        before.multiAttachment(node).filter(_ -> servesDevice).map(MultiAttachment::coordinating));
  }

  /** The coordinator has ended, and another node may take its role. */
  public static Membership vacated(Membership before) {
    return withRole(before, Optional.empty());
  }

  private static Membership withRole(Membership before, Optional<Attachment> role) {
    return before.isMultiAttached() ? before.withAttachment(role, before.generation()) : before;
  }

  /**
   * Fails the devices that may have cached writes which are now lost (I11). Their nodes stay
   * attached, and can create new devices.
   */
  public static Membership invalidated(Membership before, Predicate<MultiAttachment> stale) {
    if (before.multiAttachments().stream().noneMatch(stale)) {
      return before;
    }
    long generation = before.generation() + 1;
    return mapped(before, it -> stale.test(it) ? it.withGeneration(generation) : it)
        .withAttachment(before.attachment(), generation);
  }

  private static Membership mapped(Membership before, UnaryOperator<MultiAttachment> change) {
    return before.withMultiAttachments(before.multiAttachments().stream().map(change).toList());
  }

  /** Why a coordinator may not change the attachments like this; empty if it may. */
  public static Optional<String> refusal(
      CoordinatorRef caller, Membership before, Membership after) {
    boolean opening = !before.names(caller.instance());
    if (!after.attachment().equals(before.attachment())) {
      boolean vacates = after.attachment().isEmpty() && (opening || after.coordinator().isEmpty());
      boolean takes =
          opening
              && before.generationOf(caller.node()) != Membership.NOT_ATTACHED
              && after.attachment().equals(opened(before, caller.node(), true).attachment());
      if (!before.isMultiAttached() || !(vacates || takes)) {
        return Optional.of("the attachment is the controller's");
      }
    }
    boolean legal =
        after.multiAttachments().equals(before.multiAttachments())
            || (!opening && onlyRemovesOrInvalidates(before, after));
    return legal ? Optional.empty() : Optional.of("the attached nodes are the controller's");
  }

  private static boolean onlyRemovesOrInvalidates(Membership before, Membership after) {
    Membership remaining = removed(before, node -> after.multiAttachment(node).isEmpty());
    Membership expected = invalidated(remaining, it -> !after.multiAttachments().contains(it));
    return after.multiAttachments().equals(expected.multiAttachments())
        && after.generation() == expected.generation();
  }
}
