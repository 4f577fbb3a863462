package io.ashlar.controller.state;

import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.model.StoredAs;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * What is in progress on a volume, with all that another controller needs to finish it. At most one
 * of a kind; which kinds may stand together is said at {@link VolumeRecord}'s transitions.
 */
public record Operations(
    @StoredAs("creating") Optional<Creating> creating,
    @StoredAs("deleting") Optional<Deleting> deleting,
    @StoredAs("fencing") Optional<Fencing> fencing,
    @StoredAs("adding") Optional<Adding> adding,
    @StoredAs("expanding") Optional<Expanding> expanding,
    @StoredAs(value = "moving", omitEmpty = true) Optional<Moving> moving) {

  public static final Operations NONE =
      new Operations(
          Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

  public Operations {
    moving = Objects.requireNonNullElse(moving, Optional.empty());
  }

  /** With no move in progress. */
  public Operations(
      Optional<Creating> creating,
      Optional<Deleting> deleting,
      Optional<Fencing> fencing,
      Optional<Adding> adding,
      Optional<Expanding> expanding) {
    this(creating, deleting, fencing, adding, expanding, Optional.empty());
  }

  /** Replica {@code from} is healthy, and leaves once replica {@code to} is in sync. */
  public record Moving(
      @StoredAs("from") long from, @StoredAs(value = "to", identity = true) long to) {}

  /** Replicas are being made on the members. {@code excluded}: nodes that could not. */
  public record Creating(@StoredAs("excluded") List<NodeId> excluded) {
    public Creating {
      excluded = List.copyOf(excluded);
    }

    public Creating excluding(NodeId node) {
      List<NodeId> more = new ArrayList<>(excluded);
      more.add(node);
      return new Creating(more);
    }
  }

  /**
   * Replicas are being deleted, then the record. {@code reason} is not empty if a creation is
   * undone.
   */
  public record Deleting(@StoredAs("reason") String reason) {}

  /** The record names nobody any more; an in-sync member has yet to promise {@code epoch}. */
  public record Fencing(
      @StoredAs(value = "node", identity = true) NodeId node, @StoredAs("epoch") int epoch) {}

  /** A replica is being made for a missing copy; it becomes a member when it exists. */
  public record Adding(@StoredAs("member") Member member) {}

  /**
   * The volume's spec was changed: most often its size, hence the name. {@code replicas} have yet
   * to be told, and after those that are in sync the coordinator.
   */
  public record Expanding(@StoredAs("replicas") List<Long> replicas) {
    public Expanding {
      replicas = List.copyOf(replicas);
    }
  }

  public Operations withCreating(Optional<Creating> next) {
    return new Operations(next, deleting, fencing, adding, expanding, moving);
  }

  /** Deletion ends whatever else was in progress, except a fence: data may still be written. */
  public Operations withDeleting(Deleting next) {
    return new Operations(Optional.empty(), Optional.of(next), fencing, adding, Optional.empty());
  }

  public Operations withFencing(Optional<Fencing> next) {
    return new Operations(creating, deleting, next, adding, expanding, moving);
  }

  public Operations withAdding(Optional<Adding> next) {
    return new Operations(creating, deleting, fencing, next, expanding, moving);
  }

  public Operations withExpanding(Optional<Expanding> next) {
    return new Operations(creating, deleting, fencing, adding, next, moving);
  }

  public Operations withMoving(Optional<Moving> next) {
    return new Operations(creating, deleting, fencing, adding, expanding, next);
  }

  public boolean none() {
    return equals(NONE);
  }
}
