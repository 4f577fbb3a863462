package io.ashlar.model;

/**
 * Says from which epoch on a target's {@link ResyncMarks} are valid (I30). A power loss of all
 * replicas, a promotion or a metadata recovery can discard writes that the target has, and so
 * revokes the token. It is stored as a SYNCING member's join attempt, with the sequence 0 that no
 * attempt has.
 */
public final class ResumeToken {
  private ResumeToken() {}

  public static boolean isHeldBy(Member member) {
    return member.state() == ReplicaState.SYNCING
        && member.joinAttempt() != 0
        && Version.sequence(member.joinAttempt()) == 0;
  }

  public static Member granted(Member member, int epoch) {
    return member.withState(ReplicaState.SYNCING).withJoinAttempt(Version.of(epoch, 0));
  }

  public static Member revoked(Member member) {
    return isHeldBy(member) ? member.withJoinAttempt(0) : member;
  }
}
