package io.ashlar.protocol.membership;

import io.ashlar.model.CoordinatorRef;
import io.ashlar.model.MembershipRules;
import io.ashlar.protocol.peer.Members;
import io.ashlar.protocol.peer.SealRound;
import io.ashlar.protocol.state.RecordClient;
import java.util.Optional;

/**
 * Holds the {@link SealRound} of the recorded epoch, and replaces it when the epoch changes. Loop
 * thread only.
 */
public final class SealRounds {
  private final RecordClient record;
  private final Members members;
  private final CoordinatorRef self;
  private Optional<SealRound> current = Optional.empty();

  public SealRounds(RecordClient record, Members members, CoordinatorRef self) {
    this.record = record;
    this.members = members;
    this.self = self;
  }

  public SealRound forEpoch(boolean wantTail) {
    if (current.isEmpty() || current.get().epoch() != record.membership().epoch()) {
      current =
          Optional.of(
              new SealRound(members, self, MembershipRules.view(record.membership()), wantTail));
    }
    return current.get();
  }

  /** Discards the collected promises, even if the epoch is unchanged. */
  public void startOver() {
    current = Optional.empty();
  }
}
