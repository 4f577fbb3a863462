package io.ashlar.controller.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.metadata.embedded.EmbeddedStore;
import io.ashlar.controller.state.StoreAge;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StoreClockTest {
  @TempDir Path folder;
  private EmbeddedStore store;

  @BeforeEach
  void open() {
    store = new EmbeddedStore(folder.resolve("cluster.db"));
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void whatTheStoreKnowsItselfIsNothingNew() {
    StoreClock clock = new StoreClock(store);

    assertThat(clock.heardOf(StoreAge.ZERO)).isTrue();

    assertThat(clock.age()).isEqualTo(StoreAge.ZERO);
  }

  @Test
  void aHigherAgeBeginsAnEra() {
    StoreClock clock = new StoreClock(store);

    assertThat(clock.heardOf(new StoreAge(0, 5))).isTrue();

    assertThat(clock.age()).isEqualTo(new StoreAge(1, 0));
    assertThat(new StoreClock(store).age()).isEqualTo(new StoreAge(1, 0));
  }

  @Test
  void aRestoredStoreDoesNotCatchUpWhileTheNodesAreDown() {
    StoreClock clock = new StoreClock(store);
    for (int i = 0; i < 9; i++) {
      clock.tick();
    }

    assertThat(clock.heardOf(new StoreAge(0, 2))).isTrue();

    assertThat(clock.age()).isEqualTo(new StoreAge(1, 0));
  }

  @Test
  void itAgesOnceANodeKnowsItsAge() {
    StoreClock clock = new StoreClock(store);
    for (int i = 0; i < 3; i++) {
      assertThat(clock.heardOf(clock.age())).isTrue();
      clock.tick();
    }

    assertThat(clock.age()).isEqualTo(new StoreAge(0, 3));
  }

  /** A backup of a store that was itself restored before. */
  @Test
  void erasNeverComeTwice() {
    StoreClock clock = new StoreClock(store);

    assertThat(clock.heardOf(new StoreAge(4, 1))).isTrue();
    assertThat(clock.heardOf(new StoreAge(4, 2))).isTrue();

    assertThat(clock.age()).isEqualTo(new StoreAge(5, 0));
  }

  /** Both controllers hear of it; the second one finds that the first has seen to it. */
  @Test
  void twoControllersBeginOneEra() {
    StoreClock one = new StoreClock(store);
    StoreClock other = new StoreClock(store);

    assertThat(one.heardOf(new StoreAge(0, 5))).isTrue();
    assertThat(other.heardOf(new StoreAge(0, 5))).isTrue();

    assertThat(other.age()).isEqualTo(new StoreAge(1, 0));
  }
}
