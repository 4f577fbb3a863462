package io.ashlar.sanity.guest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;

/**
 * Two fio jobs in a guest that each keep 32 requests of 1 MiB queued, one reading and one writing.
 * That fills an NBD socket in both directions.
 */
final class DeepQueues {
  private final Guest guest;
  private final String directory;
  private final String sysfs;

  /** Starts them on a raw volume of at least 64 MiB. */
  DeepQueues(Guest guest, GuestVolume volume) throws IOException, InterruptedException {
    this.guest = guest;
    this.directory = guest.run("mktemp -d");
    this.sysfs = volume.sysfs().toString();
    guest.run(
        """
        cd $1
        (
          trap 'echo $? >status' EXIT
          until [ -e stop ]; do
            fio --thread --filename=$2 --direct=1 --ioengine=libaio --bs=1m --iodepth=32 --size=64m \
            --disk_util=0 --name=read --rw=read --name=write --rw=write >log
          done
        ) &>errors &
        """,
        directory,
        volume.path());
    awaitRequests(1);
  }

  /** Until the device has completed so many more reads and writes. */
  void awaitRequests(int count) throws IOException, InterruptedException {
    guest.run(
        """
        completed() { read -r reads _ _ _ writes _ <$1/stat; now=$((reads + writes)); }
        completed $1
        wanted=$((now + $2))
        until ((now >= wanted)); do ((SECONDS < 120)); sleep 0.2; completed $1; done
        """,
        sysfs,
        count);
  }

  /** Ends the pass, and fails if the device hangs or any pass had an I/O error. */
  void finish() throws IOException, InterruptedException {
    guest.await(": >$1/stop; [ -s $1/status ]", directory);
    assertThat(guest.run("cd $1; cat status errors log", directory))
        .startsWith("0\n")
        .contains("err= 0", "READ:", "WRITE:");
  }
}
