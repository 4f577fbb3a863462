package io.ashlar.controller.state;

import io.ashlar.model.VolumeParameter;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes the members of an application that replicates itself: volumes with a single replica
 * that name one group, whose claims an {@link OperatorMember operator} has labelled, or whose
 * claims differ only in their ordinal. A wrong guess costs only a preference. Pure.
 */
public final class MemberGroup {
  /** The last number, as in {@code data-zk-0}, {@code data-0-my-kafka-2} and {@code pg-1-wal}. */
  private static final Pattern ORDINAL = Pattern.compile("(.*-)\\d+(-.*)?");

  /** How two volumes of one group relate. */
  public enum Relation {
    /** Such as data and WAL. The loss of either ends the member, so they belong on one node. */
    SAME_MEMBER,
    /** Members that may have different roles, as Kafka's brokers and controllers do. */
    OTHER_POOL,
    /** Members that replicate each other. */
    PEER
  }

  private MemberGroup() {}

  public static Relation relation(VolumeSpec one, VolumeSpec other) {
    Optional<OperatorMember> first = OperatorMember.of(one);
    Optional<OperatorMember> second = OperatorMember.of(other);
    if (first.isEmpty() || second.isEmpty()) {
      return Relation.PEER;
    }
    if (first.equals(second)) {
      return Relation.SAME_MEMBER;
    }
    // The parameter overrides the pools: the user has said that these belong apart.
    boolean named = !VolumeParameter.MEMBER_GROUP.in(one.settings()).isEmpty();
    return named || first.get().pool().equals(second.get().pool())
        ? Relation.PEER
        : Relation.OTHER_POOL;
  }

  /** Equal for the members of one group, and an index term of their records. */
  public static Optional<String> of(VolumeRecord volume) {
    return volume.deleted() ? Optional.empty() : of(volume.spec());
  }

  public static Optional<String> of(VolumeSpec spec) {
    if (spec.copies() != 1) {
      return Optional.empty();
    }
    Optional<ClaimState> claim = spec.claim();
    String prefix = "members:" + claim.map(ClaimState::namespace).orElse("") + "/";
    String named = VolumeParameter.MEMBER_GROUP.in(spec.settings());
    if (!named.isEmpty()) {
      return named.equals("none") ? Optional.empty() : Optional.of(prefix + named);
    }
    Optional<OperatorMember> member = OperatorMember.of(spec);
    if (member.isPresent()) {
      return Optional.of(prefix + member.get().application());
    }
    Matcher name = ORDINAL.matcher(claim.map(ClaimState::name).orElse(""));
    if (!name.matches()) {
      return Optional.empty();
    }
    return Optional.of(prefix + name.group(1) + "*" + (name.group(2) == null ? "" : name.group(2)));
  }
}
