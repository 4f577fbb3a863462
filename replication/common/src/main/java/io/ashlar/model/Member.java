package io.ashlar.model;

/**
 * One replica of a volume as the record sees it.
 *
 * @param incarnation random id in the replica's superblock: a wiped disk is not the same member
 * @param lastInSync version up to which it is known to have had everything when it left the set
 * @param joinAttempt id of the resync attempt by which it last joined, 0 if by creation
 * @param leaving it is to go as soon as the others are as many as wanted
 */
public record Member(
    @StoredAs(value = "replica", identity = true) long replica,
    @StoredAs("node") NodeId node,
    @StoredAs("pool") String pool,
    @StoredAs("incarnation") long incarnation,
    @StoredAs("state") ReplicaState state,
    @StoredAs("lastInSync") long lastInSync,
    @StoredAs("joinAttempt") long joinAttempt,
    @StoredAs("leaving") Boolean leaving) {

  public Member {
    leaving = leaving != null && leaving; // older records do not say
  }

  /** One that is to stay. */
  public Member(
      long replica,
      NodeId node,
      String pool,
      long incarnation,
      ReplicaState state,
      long lastInSync,
      long joinAttempt) {
    this(replica, node, pool, incarnation, state, lastInSync, joinAttempt, false);
  }

  public Member withState(ReplicaState next) {
    Invariants.check(
        state.canBecome(next), "replica %s: %s cannot become %s", replica, state, next);
    return new Member(replica, node, pool, incarnation, next, lastInSync, joinAttempt, leaving);
  }

  public Member withLastInSync(long version) {
    return new Member(replica, node, pool, incarnation, state, version, joinAttempt, leaving);
  }

  public Member withJoinAttempt(long attempt) {
    return new Member(replica, node, pool, incarnation, state, lastInSync, attempt, leaving);
  }

  public Member withLeaving(boolean next) {
    return new Member(replica, node, pool, incarnation, state, lastInSync, joinAttempt, next);
  }

  public boolean inSync() {
    return state == ReplicaState.IN_SYNC;
  }
}
