package io.ashlar.controller.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.backup.Manifest;
import io.ashlar.controller.state.backup.BackupRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ClaimBackupsTest {
  private final List<BackupRecord> all = new ArrayList<>();
  private final Set<String> restored = new HashSet<>();

  /** One group. A volume is a hex digit; its claim is "a" for odd ones, else "b". */
  private List<BackupRecord> backUp(long atMillis, int... volumes) {
    List<BackupRecord> group = new ArrayList<>();
    for (int volume : volumes) {
      String id = "vol-%020x-00000001".formatted(volume);
      Manifest manifest =
          new Manifest(
              "bak-%020x-%08x".formatted(volume, atMillis),
              "name",
              "",
              "group-" + atMillis,
              volumes.length,
              new Manifest.Volume(
                  id, id, "shop", volume % 2 == 1 ? "a" : "b", "", Map.of(), "", "", List.of()),
              new Manifest.Point(1, 1, atMillis, 1, 1, "FORMATTED", "ext4"),
              Manifest.Content.NONE);
      group.add(BackupRecord.discovered("target", manifest));
    }
    all.addAll(group);
    return group;
  }

  private void damage(BackupRecord backup) {
    all.set(all.indexOf(backup), backup.damagedBy("a pack is missing", true));
  }

  private Optional<BackupRecord> choose(String claim) {
    return new ClaimBackups(all, restored).choose("shop", claim);
  }

  @Test
  void takesTheNewestOfTheClaimAcrossItsVolumes() {
    backUp(1, 1);
    BackupRecord newest = backUp(2, 3).getFirst();

    assertThat(choose("a")).contains(newest);
    assertThat(choose("b")).isEmpty();
    assertThat(new ClaimBackups(all, restored).choose("other", "a")).isEmpty();
  }

  @Test
  void skipsAGroupWithADamagedMember() {
    List<BackupRecord> older = backUp(1, 1, 2);
    damage(backUp(2, 1, 2).getLast());

    assertThat(choose("a")).contains(older.getFirst());
    assertThat(choose("b")).contains(older.getLast());
  }

  @Test
  void neverStartsEmptyBesideDamagedBackups() {
    damage(backUp(1, 1).getFirst());

    assertThatThrownBy(() -> choose("a")).hasMessageContainingAll("damaged", "restore-from=none");
  }

  @Test
  void followsTheInstantOfAMemberThatIsAlreadyBack() {
    List<BackupRecord> first = backUp(1, 1, 2);
    restored.add(first.getFirst().id());
    backUp(2, 1, 2);

    assertThat(choose("b")).contains(first.getLast());
    damage(first.getLast());
    assertThatThrownBy(() -> choose("b")).hasMessageContaining("another claim of the group");
  }

  @Test
  void thatInstantEndsWhenTheRestoredMemberIsBackedUpWithTheGroup() {
    restored.add(backUp(1, 1, 2).getFirst().id());
    List<BackupRecord> later = backUp(2, 3, 2);

    assertThat(choose("b")).contains(later.getLast());
  }
}
