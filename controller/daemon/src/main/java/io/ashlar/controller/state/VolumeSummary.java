package io.ashlar.controller.state;

import io.ashlar.model.Attachment;
import io.ashlar.model.NodeId;
import java.util.Optional;

/**
 * A volume in a few words, as its record says; whether the nodes of its copies are alive is not in
 * there.
 *
 * @param inSync copies that have every acknowledged write
 * @param copies copies that it should have
 * @param node where it is attached
 */
public record VolumeSummary(State state, int inSync, int copies, Optional<NodeId> node) {
  /** The first that applies. */
  public enum State {
    CREATING("Creating", "its copies are being made"),
    DELETING("Deleting", "its copies are being deleted"),
    DELETED("Deleted", "its replicas are kept in the trash, or for its snapshots or clones"),
    FENCING("Fencing", "a node that may still write is being cut off"),
    BLOCKED("Blocked", "fewer replicas are in sync than its failure mode needs for writing"),
    DEGRADED("Degraded", "not all replicas are in sync"),
    INCOMPLETE(
        "Incomplete", "its replicas are in sync, but its restore or import has not finished"),
    HEALTHY("Healthy", "all replicas are in sync");

    private final String text;
    private final String meaning;

    State(String text, String meaning) {
      this.text = text;
      this.meaning = meaning;
    }

    public String text() {
      return text;
    }

    public String meaning() {
      return meaning;
    }

    /** Whether a pod can write to it. */
    public boolean writable() {
      return this == HEALTHY || this == DEGRADED;
    }
  }

  public static VolumeSummary of(VolumeRecord record) {
    return new VolumeSummary(
        state(record),
        record.membership().inSyncNodes(),
        record.spec().copies(),
        record
            .membership()
            .attachment()
            .map(Attachment::node)
            .or(() -> record.membership().attachedNodes().stream().findFirst()));
  }

  private static State state(VolumeRecord record) {
    Operations operations = record.operations();
    if (operations.deleting().isPresent()) {
      return State.DELETING;
    }
    if (operations.creating().isPresent()) {
      return State.CREATING;
    }
    if (record.deleted()) {
      return State.DELETED;
    }
    if (operations.fencing().isPresent()) {
      return State.FENCING;
    }
    int inSync = record.membership().inSyncNodes();
    if (inSync < record.spec().copiesToWrite()) {
      return State.BLOCKED;
    }
    return inSync < record.spec().copies() ? State.DEGRADED : State.HEALTHY;
  }
}
