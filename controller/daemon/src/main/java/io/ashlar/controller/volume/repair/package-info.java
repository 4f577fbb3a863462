/** Repairs the file system of a volume with its own tool, after a snapshot. */
package io.ashlar.controller.volume.repair;
