package io.ashlar.sanity.kubernetes;

import static io.ashlar.sanity.fixture.Checkout.run;

import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A file that is a loop device only while it is attached, to one node at a time. As on encrypted
 * EBS, what was never written reads as random bytes. Thread-safe.
 */
final class CloudDisk {
  private final Path file;
  private String node = "";
  private String device = "";

  CloudDisk(Path file) {
    this.file = file;
  }

  synchronized void growTo(long bytes) throws IOException, InterruptedException {
    long missing = bytes - (Files.exists(file) ? Files.size(file) : 0);
    if (missing > 0) {
      run("sh", "-c", "head -c %d /dev/urandom >>\"$0\"".formatted(missing), file.toString());
    }
    if (!device.isEmpty()) {
      run("losetup", "--set-capacity", device);
    }
  }

  /** As a disk that was restored from another application's snapshot. */
  synchronized void putFileSystem() throws IOException, InterruptedException {
    run("mkfs.ext4", "-qF", file.toString());
  }

  synchronized void attach(String to) throws IOException, InterruptedException {
    if (node.isEmpty()) {
      device = run("losetup", "--find", "--show", file.toString());
      node = to;
    }
    requireAttachedTo(to);
  }

  synchronized String deviceOn(String user) {
    requireAttachedTo(user);
    return device;
  }

  private void requireAttachedTo(String user) {
    if (!node.equals(user)) {
      throw Status.FAILED_PRECONDITION
          .withDescription("the disk is attached to '" + node + "'")
          .asRuntimeException();
    }
  }

  /** Empty while it is detached. */
  synchronized String node() {
    return node;
  }

  synchronized void detach(String from) throws IOException, InterruptedException {
    if (node.isEmpty() || !node.equals(from)) {
      return;
    }
    // A kubelet stacks a loop device on each block volume, and a power-off leaves it behind.
    for (String stacked : run("losetup", "-n", "-O", "NAME", "-j", device).lines().toList()) {
      run("losetup", "--detach", stacked.strip());
    }
    run("losetup", "--detach", device);
    node = "";
    device = "";
  }
}
