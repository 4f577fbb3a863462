package io.ashlar.sim;

import io.ashlar.block.PayloadPool;
import io.ashlar.env.Disk;
import io.ashlar.env.Timers;
import io.ashlar.store.StoreOptions;
import io.ashlar.store.Strand;
import io.ashlar.store.engine.LogStore;
import java.io.IOException;

/** A disk, with the timers and the strand on which its store runs. */
public record HostedDisk(Disk disk, Timers timers, Strand strand) {
  public static HostedDisk on(Timers loop, Disk disk) {
    return new HostedDisk(disk, loop, Strand.NONE);
  }

  HostedDisk with(Disk wrapped) {
    return new HostedDisk(wrapped, timers, strand);
  }

  public LogStore open(PayloadPool pool, StoreOptions options) throws IOException {
    LogStore store = LogStore.open(disk, pool, timers, options);
    store.runOn(strand);
    return store;
  }
}
