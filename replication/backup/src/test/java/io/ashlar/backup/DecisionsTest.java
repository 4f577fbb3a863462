package io.ashlar.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class DecisionsTest {
  private static final int REQUESTS = 4;

  private final MemoryStore store = new MemoryStore();
  private final Decisions decisions = new Decisions(store);

  @Test
  void theFirstProposalStays() {
    assertThat(decisions.decide("db", "east")).contains("east");
    assertThat(decisions.decide("db", "west")).contains("east");
    assertThat(decisions.decide("db-2", "west")).contains("west");
  }

  @Test
  void aRivalBeforeAnyRequestLearnsTheSameDecision() {
    for (int request = 1; request <= REQUESTS; request++) {
      String subject = "race-" + request;
      Set<String> learned = new HashSet<>();
      store.before(request, () -> decisions.decide(subject, "west").ifPresent(learned::add));
      decisions.decide(subject, "east").ifPresent(learned::add);
      assertThat(store.happened()).isTrue();

      learned.add(decisions.decide(subject, "west").orElseThrow());
      learned.add(decisions.decide(subject, "east").orElseThrow());
      assertThat(learned).hasSize(1);
    }
  }

  @Test
  void aProposerThatCrashedAfterItsBidBlocksOthersUntilItRetries() {
    store.before(
        REQUESTS,
        () -> {
          throw BackupException.retryable("crash");
        });
    assertThatThrownBy(() -> decisions.decide("db", "east")).hasMessage("crash");

    assertThat(decisions.decide("db", "west")).isEmpty();
    assertThat(decisions.decide("db", "east")).contains("east");
    assertThat(decisions.decide("db", "west")).contains("east");
  }

  @Test
  void aSubjectCannotLeaveItsFolder() {
    assertThatThrownBy(() -> decisions.decide("../data", "east"))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
