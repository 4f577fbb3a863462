package io.ashlar.controller.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.controller.metadata.ClusterStore.Collection;
import io.ashlar.controller.metadata.ClusterStore.Entry;
import io.ashlar.controller.metadata.ClusterStore.StoreException;
import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What an adapter must do besides whose store several controllers share: it can go away. */
public abstract class SharedStoreContract extends ClusterStoreContract {
  /** Ends the store's servers at once. */
  protected abstract void kill() throws Exception;

  /** Starts them again and waits until they serve. */
  protected abstract void restart() throws Exception;

  /** So that a watch cannot begin there any more. */
  protected abstract void forgetOldVersions() throws Exception;

  @BeforeEach
  void forgetTheLastTest() {
    for (Collection collection : Collection.values()) {
      for (Entry entry : store.list(collection).entries()) {
        assertThat(store.delete(collection, entry.key(), entry.revision())).isTrue();
      }
    }
  }

  protected static String count(long number) {
    return "{\"count\":" + number + "}";
  }

  @Test
  void aWatchSurvivesARestartOfTheServer() throws Exception {
    Told told = new Told();
    long before = store.list(Collection.VOLUMES).revision();
    try (ClusterStore.Subscription watch = store.watch(Collection.VOLUMES, before, told)) {
      assertThat(watch).isNotNull();
      long first = store.create(Collection.VOLUMES, "a", count(1)).orElseThrow();
      assertThat(told.next().revision()).isEqualTo(first);
      kill();
      restart();

      long second = store.compareAndSet(Collection.VOLUMES, "a", first, count(2)).orElseThrow();
      assertThat(told.nextOrMissed(second)).isTrue();
    }
  }

  @Test
  void aWatchFromAVersionThatIsForgottenSaysSoAndGoesOn() throws Exception {
    long first = store.create(Collection.VOLUMES, "a", count(1)).orElseThrow();
    store.compareAndSet(Collection.VOLUMES, "a", first, count(2)).orElseThrow();
    forgetOldVersions();
    kill();
    restart();
    Told told = new Told();
    try (ClusterStore.Subscription watch = store.watch(Collection.VOLUMES, first, told)) {
      assertThat(watch).isNotNull();
      assertThat(told.isMissed(told.next())).isTrue();
      long later = store.create(Collection.VOLUMES, "b", count(3)).orElseThrow();
      assertThat(told.next().revision()).isEqualTo(later);
    }
  }

  private static final long AWAY_MILLIS = 20_000;

  @Test
  void aServerThatIsAwayIsSaidAndNothingHangs() throws Exception {
    long first = store.create(Collection.VOLUMES, "a", count(1)).orElseThrow();
    kill();
    long start = System.nanoTime();
    assertThatThrownBy(() -> store.get(Collection.VOLUMES, "a")).isInstanceOf(StoreException.class);
    assertThatThrownBy(() -> store.compareAndSet(Collection.VOLUMES, "a", first, count(2)))
        .isInstanceOf(StoreException.class);
    assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(20));
    Thread.sleep(AWAY_MILLIS); // clients try to connect ever more seldom
    restart();

    assertThat(store.compareAndSet(Collection.VOLUMES, "a", first, count(2))).isPresent();
  }

  /** A trouble of the store's servers that passes by itself; runs beside the count. */
  protected interface Trouble {
    void happen() throws Exception;
  }

  @Test
  void noSwapIsToldWronglyWhenTheServerIsKilledInTheMiddle() throws Exception {
    long unknown =
        countThrough(
            4,
            () -> {
              kill();
              restart();
            });
    assertThat(unknown).as("the server was away").isPositive();
  }

  /**
   * Counts up by compare-and-set while the store has this trouble again and again. What was
   * answered with a revision is there; what was answered with a conflict is not; only what failed
   * may be either, and may happen late: then the next one is told of a conflict.
   *
   * @return how many failed
   */
  protected final long countThrough(int rounds, Trouble trouble) throws Exception {
    store.create(Collection.VOLUMES, "a", count(0));
    Thread troubles =
        Thread.ofPlatform()
            .start(() -> {
              try {
                for (int round = 0; round < rounds; round++) {
                  Thread.sleep(700);
                  trouble.happen();
                }
              } catch (Exception broken) {
                throw new IllegalStateException(broken);
              }
            });
    long won = 0;
    long unknown = 0;
    long late = 0;
    while (troubles.isAlive() || won == 0) {
      try {
        Entry now = store.get(Collection.VOLUMES, "a").orElseThrow();
        long next = number(now) + 1;
        OptionalLong swapped =
            store.compareAndSet(Collection.VOLUMES, "a", now.revision(), count(next));
        if (swapped.isPresent()) {
          won++;
        } else {
          late++;
          assertThat(late).as("nobody else writes").isLessThanOrEqualTo(unknown);
        }
      } catch (StoreException away) {
        unknown++;
      }
    }
    long found = number(store.get(Collection.VOLUMES, "a").orElseThrow());
    System.out.println(
        "swaps won=" + won + " unknown=" + unknown + " late=" + late + " found=" + found);
    assertThat(found).isBetween(won, won + unknown);
    return unknown;
  }

  protected static long number(Entry entry) {
    return Long.parseLong(entry.value().replaceAll("[^0-9]", ""));
  }
}
