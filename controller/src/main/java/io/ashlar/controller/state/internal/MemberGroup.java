package io.ashlar.controller.state.internal;

import io.ashlar.controller.state.ClaimState;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSpec;
import io.ashlar.model.VolumeParameter;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes the members of an application that replicates itself: volumes with a single replica
 * whose claims differ only in their ordinal, or that name one group. A wrong guess costs only a
 * preference. Pure.
 */
public final class MemberGroup {
  /** The last number, as in {@code data-zk-0}, {@code data-0-my-kafka-2} and {@code pg-1-wal}. */
  private static final Pattern ORDINAL = Pattern.compile("(.*-)\\d+(-.*)?");

  private MemberGroup() {}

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
    Matcher name = ORDINAL.matcher(claim.map(ClaimState::name).orElse(""));
    if (!name.matches()) {
      return Optional.empty();
    }
    return Optional.of(prefix + name.group(1) + "*" + (name.group(2) == null ? "" : name.group(2)));
  }
}
