package io.ashlar.runtime;

import static io.ashlar.model.Blocks.EXTENT_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.block.PayloadPool;
import io.ashlar.block.Runs;
import io.ashlar.model.Address;
import io.ashlar.model.CloneSource;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.Snapshot;
import io.ashlar.model.TestCloneSources;
import io.ashlar.model.Version;
import io.ashlar.model.View;
import io.ashlar.model.VolumeId;
import io.ashlar.runtime.ClonedStore.SourceState;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.ExtentVersions;
import io.ashlar.store.ReplicaStore.ExtentsCallback;
import io.ashlar.store.ReplicaStore.Result;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.mockito.ArgumentCaptor;

/** What a copy tells of that still has part of its content in another volume's. */
final class ClonedStoreTest {
  private static final long SNAPSHOT = Version.of(3, 7);
  private static final long OWN = Version.of(5, 1);

  private final CloneSource source =
      TestCloneSources.of(new VolumeId("source"), new Snapshot(1, SNAPSHOT));
  private final ReplicaStore own = having(new long[] {2, 4}, OWN);
  private SourceState state = SourceState.HERE;
  private long[] itsSources = {1, 2, 3};

  /** One that has written to extents 2 and 4, over a source with something in 1, 2 and 3. */
  private ClonedStore store() {
    ReplicaMeta meta =
        ReplicaMeta.created(
            new VolumeId("v"), 1, 1, 5 * EXTENT_BYTES, new View(1, List.of(1L), 0, 0));

    when(own.meta()).thenReturn(meta.clonedFrom(source));
    ReplicaStore below = having(itsSources, Version.of(1, 1));
    ClonedStore.Sources sources = mock(ClonedStore.Sources.class);
    when(sources.state(source)).thenAnswer(call -> state);
    when(sources.store(source)).thenReturn(below);
    return new ClonedStore(own, sources, mock(PayloadPool.class));
  }

  private static ReplicaStore having(long[] extents, long version) {
    ReplicaStore store = mock(ReplicaStore.class);
    long[] versions = new long[extents.length];
    Arrays.fill(versions, version);
    doAnswer(
            call -> {
              call.<ExtentsCallback>getArgument(3)
                  .done(Result.OK, new ExtentVersions(extents, versions));
              return null;
            })
        .when(store)
        .extentsAbove(anyLong(), anyLong(), anyInt(), any());
    return store;
  }

  private List<String> told(long above, int limit) {
    List<String> told = new ArrayList<>();
    store()
        .extentsAbove(
            above,
            0,
            limit,
            (result, found) -> {
              told.add(result.toString());
              for (int i = 0; found != null && i < found.extents().length; i++) {
                told.add(found.extents()[i] + "@" + Version.text(found.versions()[i]));
              }
            });
    return told;
  }

  @Test
  void whoeverLacksEverythingIsToldOfTheSourceToo() {
    String old = Version.text(SNAPSHOT);
    String its = Version.text(OWN);
    assertThat(told(Version.NONE, 10))
        .containsExactly("OK", "1@" + old, "2@" + its, "3@" + old, "4@" + its);
    assertThat(told(Version.NONE, 2)).containsExactly("OK", "1@" + old, "2@" + its);
  }

  @Test
  void whoeverHasTheSnapshotIsToldOfWhatIsNewer() {
    String its = Version.text(OWN);
    assertThat(told(source.settled(), 10)).containsExactly("OK", "2@" + its, "4@" + its);
  }

  /** Nobody could answer for it, and no other copy would ever be made. */
  @Test
  void whatTheSourceHasGrownBySinceIsNotTold() {
    itsSources = new long[] {1, 5, 6};
    String old = Version.text(SNAPSHOT);
    String its = Version.text(OWN);
    assertThat(told(Version.NONE, 10)).containsExactly("OK", "1@" + old, "2@" + its, "4@" + its);
  }

  @Test
  void nothingIsToldWithoutTheSource() {
    state = SourceState.INCOMPLETE;
    assertThat(told(Version.NONE, 10)).containsExactly("GONE");
  }

  /** Without its tombstone, a trimmed block would show the source's data again. */
  @Test
  void tombstonesAreKeptUntilTheCloneIsIndependent() {
    store().dropTombstones(OWN);
    verify(own, never()).dropTombstones(anyLong());
  }

  /** A full copy forgets its tombstones, and a lost index page must not uncover the source. */
  @Test
  void aHoleFromAPeerIsRepairedAsATombstoneThatItsViewIncludes() {
    ClonedStore store = store();
    when(own.snapshots()).thenReturn(List.of(new Snapshot(1, OWN)));
    store.noteProgress(OWN + 5, OWN);
    store.repair(Runs.unmapped(70, 1), _ -> {});
    store.repair(Runs.unmapped(Address.of(1, 70), 1), _ -> {});

    ArgumentCaptor<BlockRun> runs = ArgumentCaptor.forClass(BlockRun.class);
    verify(own, times(2)).repair(runs.capture(), any());
    assertThat(runs.getAllValues())
        .allMatch(run -> run.has(BlockKind.TOMBSTONE))
        .extracting(run -> run.versions()[0])
        .containsExactly(OWN + 5, OWN);
  }
}
