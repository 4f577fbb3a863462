package io.ashlar.node.frontend;

import java.nio.file.Path;

/** A volume's block device while this process serves it. Thread-safe and non-blocking. */
public interface ExposedDevice {
  /** The attachment generation that the device belongs to. */
  long generation();

  Path devicePath();

  long sizeBytes();

  /** False once the device returns only errors, which is permanent. */
  boolean isConnected();

  /** False if {@link #devicePath} is an NBD socket, which cannot be mounted. */
  default boolean isKernelDevice() {
    return true;
  }
}
