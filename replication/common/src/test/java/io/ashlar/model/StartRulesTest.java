package io.ashlar.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.StartRules.Directory;
import io.ashlar.model.StartRules.Disk;
import io.ashlar.model.StartRules.Facts;
import io.ashlar.model.StartRules.Name;
import io.ashlar.model.StartRules.Outcome;
import io.ashlar.model.StartRules.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class StartRulesTest {
  private static List<Facts> everyCombination() {
    List<Facts> all = new ArrayList<>();
    for (int bits = 0; bits < 1 << Disk.values().length; bits++) {
      Set<Disk> disks = EnumSet.noneOf(Disk.class);
      int bit = 0;
      for (Disk disk : Disk.values()) {
        if ((bits >> bit++ & 1) != 0) {
          disks.add(disk);
        }
      }
      for (Name name : Name.values()) {
        for (Directory directory : Directory.values()) {
          all.add(new Facts(name, directory, disks));
        }
      }
    }
    return all;
  }

  @Test
  void nothingDoubtfulJoinsSilently() {
    for (Facts facts : everyCombination()) {
      Outcome outcome = StartRules.decide(facts).outcome();
      Set<Disk> disks = facts.disks();
      if (facts.name() != Name.OWN
          || facts.directory() == Directory.OTHER_NODE
          || facts.directory() == Directory.OTHER_CLUSTER) {
        assertThat(outcome).as("%s", facts).isEqualTo(Outcome.REFUSED);
      } else if (disks.contains(Disk.CURRENT)) {
        assertThat(outcome).as("%s", facts).isIn(Outcome.JOINS, Outcome.JOINS_SUSPECT);
      }
      boolean changed = !Collections.disjoint(disks, Set.of(Disk.ABSENT, Disk.REVERTED));
      boolean unusable =
          !disks.isEmpty() && Collections.disjoint(disks, Set.of(Disk.CURRENT, Disk.NEW));
      if (changed || unusable) {
        assertThat(outcome).as("%s", facts).isNotEqualTo(Outcome.JOINS);
      }
    }
  }

  @Test
  void everyRowIsReachedAndDocumentedInOrder() throws IOException {
    assertThat(everyCombination().stream().map(StartRules::decide).distinct())
        .containsExactlyInAnyOrder(Row.values());
    List<Row> documented =
        Files.readAllLines(Path.of("../../docs/internals/node-identity.md")).stream()
            .filter(line -> line.matches("\\| `[A-Z_]+` \\|.*"))
            .map(line -> Row.valueOf(line.split("`", 3)[1]))
            .toList();
    assertThat(documented).containsExactly(Row.values());
  }

  @Test
  void namesInAdviceStayText() {
    assertThat(Row.AWAITS_ADOPTION.advice(new NodeId("new"), "$1SELF"))
        .contains("ashlar node adopt $1SELF --on new");
  }
}
