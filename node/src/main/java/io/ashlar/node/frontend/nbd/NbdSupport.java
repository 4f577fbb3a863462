package io.ashlar.node.frontend.nbd;

import io.ashlar.node.frontend.KernelSupport;
import io.ashlar.node.frontend.KernelVersion;

/**
 * What a kernel's NBD driver can do. Vendors backport, so the version counts only where the driver
 * reveals nothing.
 *
 * @param storesBackend the driver has the backend identifier, and so all that is older
 * @param closesRanges the kernel has close_range(2), which a resize needs
 */
record NbdSupport(KernelVersion version, boolean storesBackend, boolean closesRanges) {
  KernelSupport support() {
    // No probe shows whether the driver resends a dead socket's requests.
    if (!storesBackend && !version.isAtLeast(5, 10)) {
      return KernelSupport.unusable("needs the NBD driver of Linux 5.10 or newer");
    }
    // The last close of a disconnected device takes the disk's lock twice (68c9417b193d).
    if (!storesBackend && version.isAtLeast(5, 13)) {
      return KernelSupport.unusable("Linux 5.13 can deadlock when it removes a device");
    }
    if (!closesRanges) {
      return KernelSupport.unusable("needs the system call close_range, from Linux 5.9");
    }
    return KernelSupport.FULL;
  }
}
