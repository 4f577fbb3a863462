package io.ashlar.sanity.guest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;

/** fio in a guest, which writes and verifies passes with distinct patterns until it is closed. */
final class VerifiedLoad implements AutoCloseable {
  private final Guest guest;
  private final String directory;

  /** Uses the first 4 MiB of a device or file. */
  VerifiedLoad(Guest guest, Path file) throws IOException, InterruptedException {
    this.guest = guest;
    this.directory = guest.run("mktemp -d");
    guest.run(
        """
        cd $1
        (
          trap 'echo $? >status' EXIT
          for ((pass = 4096; ; pass++)); do
            fio --name=load --filename=$2 --thread --size=4m --direct=1 --ioengine=libaio \
            --iodepth=32 --rw=randwrite --bsrange=4k-64k --fsync=64 --disk_util=0 --randseed=$pass \
            --verify=pattern --verify_pattern=0x$pass%o --verify_fatal=1 >log
            [ ! -e stop ] || break
          done
        ) &>errors &
        """,
        directory, file);
  }

  /** A script that ends when the device has requests in flight. sysfs does not count a flush. */
  static String untilInFlight(Path sysfs) {
    return
"""
until read -r r w <%s/inflight && ((r + w)) ||
  grep -qs blkdev_issue_flush /proc/$(pgrep -xo fio)/task/*/stack; do ((SECONDS < 120)); sleep 0.1; done\
"""
        .formatted(sysfs);
  }

  /** Finishes the pass, and fails if any pass had an I/O error or wrong data. */
  @Override
  public void close() throws IOException {
    try {
      guest.await(": >$1/stop; [ -s $1/status ]", directory);
      assertThat(guest.run("cd $1; cat status errors log", directory))
          .startsWith("0\n")
          .contains("err= 0", "READ:", "WRITE:");
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
