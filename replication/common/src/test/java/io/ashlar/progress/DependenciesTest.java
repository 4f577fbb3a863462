package io.ashlar.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.progress.DependencyProblem.Condition;
import io.ashlar.progress.DependencyProblem.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DependenciesTest {
  private long seconds;
  private final Dependencies dependencies = new Dependencies(() -> seconds * 1_000_000_000);

  private Dependencies.Call begin(String operation) {
    return dependencies.begin(Kind.METADATA_STORE, "db", operation);
  }

  private List<Condition> conditions() {
    return dependencies.problems().stream().map(DependencyProblem::condition).toList();
  }

  @Test
  void theOldestCallCountsAlthoughOthersFinish() {
    try (Dependencies.Call _ = begin("write")) {
      seconds += 20;
      begin("write").close();
      assertThat(dependencies.problems())
          .extracting(DependencyProblem::describe)
          .containsExactly("has made no progress for 20 s");
    }
    assertThat(conditions()).isEmpty();
  }

  @Test
  void theCallersOwnWorkIsNoStall() {
    try (Dependencies.Call call = begin("read")) {
      call.pause();
      seconds += 100;
      assertThat(conditions()).isEmpty();
      call.progress();
      seconds += 15;
      assertThat(conditions()).containsExactly(Condition.STALLED);
    }
  }

  @Test
  void onlyAWriteClearsAFailedWrite() {
    try (Dependencies.Call call = begin("write")) {
      call.fail("full");
    }
    begin("read").close();
    assertThat(conditions()).containsExactly(Condition.FAILING);
    begin("write").close();
    assertThat(conditions()).isEmpty();
  }

  @Test
  void slownessMustRepeatAndExpires() {
    for (int calls = 0; calls < 2; calls++) {
      assertThat(conditions()).isEmpty();
      try (Dependencies.Call _ = begin("write")) {
        seconds += 3;
      }
    }
    assertThat(conditions()).containsExactly(Condition.SLOW);
    seconds += 60;
    assertThat(conditions()).isEmpty();
  }

  @Test
  void aStreamedCallIsAsSlowAsItsLongestWait() {
    for (int calls = 0; calls < 2; calls++) {
      try (Dependencies.Call call = begin("read")) {
        seconds += 3;
        call.pause();
        seconds += 9;
        call.progress();
      }
    }
    assertThat(dependencies.problems())
        .extracting(DependencyProblem::describe)
        .containsExactly("is slow: requests take 3000 ms");
  }
}
