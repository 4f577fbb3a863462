package io.ashlar.sim;

import io.ashlar.env.Roster;
import java.util.List;
import java.util.Optional;

/**
 * A machine's disks and state directory at one moment, as a backup or a cloud snapshot has them.
 *
 * @param roster the content of the state directory; empty if that is missing
 */
record MachineImage(List<SimMedium> disks, Optional<Roster.Known> roster, long stateDirId) {
  MachineImage withStateOf(MachineImage other) {
    return new MachineImage(disks, other.roster, other.stateDirId);
  }

  MachineImage withoutState(SimRng rng) {
    return new MachineImage(disks, Optional.empty(), rng.nextLong());
  }

  MachineImage withDisks(List<SimMedium> next) {
    return new MachineImage(next, roster, stateDirId);
  }
}
