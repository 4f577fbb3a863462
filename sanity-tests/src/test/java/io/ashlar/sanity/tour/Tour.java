package io.ashlar.sanity.tour;

import static io.ashlar.sanity.cluster.Report.say;
import static io.ashlar.sanity.fixture.Checkout.TOP;

import io.ashlar.sanity.fixture.Checkout;
import io.ashlar.sanity.fixture.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The tour's cluster, and a user's shell on each of its nodes. A volume is mounted at {@code
 * mnt/NAME} below the shell's directory, and its test data is the file {@code data}.
 */
final class Tour extends TestCluster {
  static final String[] NODES = {"node1", "node2", "node3"};

  /** Shared by all machines, as a network file system would be. */
  final Path work;

  Tour(Path work) throws IOException, InterruptedException {
    this.work = work;
    Files.createDirectory(work.resolve("mnt"));
    Files.createDirectory(work.resolve("backups"));
    boot(3, "--tls", "--nfs", "--loops", "4", "--zones", "3");
    ashlar("backup target set offsite file://%s/backups --poll-seconds 1", work);
  }

  /** Runs a script on a node, with the command {@code ashlar}. Returns both output streams. */
  String on(String node, String format, Object... values) throws IOException, InterruptedException {
    String script = format.formatted(values);
    say(node + "$ " + script);
    String shell =
        """
        cd %s
        export ASHLAR_API=unix://%s CSI_ENDPOINT=unix://%s
        ashlar() { %s/deploy/launch "$@"; }
        """
            .formatted(work, apiSocket(), socket(node), TOP);
    return exec(Duration.ofMinutes(3), node, "bash", "-eo", "pipefail", "-c", shell + script);
  }

  /** Creates an ext4 volume, mounts it on node1, and returns the checksum of its new data. */
  String create(String volume, String parameters) throws IOException, InterruptedException {
    on("node1", "ashlar volume create %s --size 64M %s", volume, parameters);
    mount("node1", volume);
    return write("node1", volume);
  }

  void mount(String node, String volume) throws IOException, InterruptedException {
    on(node, "ashlar volume mount %1$s $PWD/mnt/%1$s", volume);
  }

  void unmount(String node, String volume) throws IOException, InterruptedException {
    on(node, "ashlar volume unmount %s", volume);
  }

  /** Replaces the data, and returns its checksum. */
  String write(String node, String volume) throws IOException, InterruptedException {
    return on(node, "cd mnt/%s; head -c 2M /dev/urandom | tee data | cksum; sync -f .", volume);
  }

  /** The checksum of a mounted volume's data, past the page cache. */
  String checksum(String node, String volume) throws IOException, InterruptedException {
    return on(node, "dd if=mnt/%s/data bs=1M iflag=direct status=none | cksum", volume);
  }

  /** Mounts a detached volume only to take its checksum. */
  String read(String node, String volume) throws IOException, InterruptedException {
    mount(node, volume);
    String checksum = checksum(node, volume);
    unmount(node, volume);
    return checksum;
  }

  /** Whether a node's disks hold the text. */
  boolean stores(String node, String text) throws IOException, InterruptedException {
    String count = Checkout.shell("grep -caF '%s' %s/disk || true", text, folder(node));
    return !count.equals("0");
  }
}
