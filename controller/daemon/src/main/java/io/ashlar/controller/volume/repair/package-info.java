/**
 * Repairs the file system of a volume with its own tool, after a snapshot. It may use {@code
 * controller.replica} and the packages below that.
 */
package io.ashlar.controller.volume.repair;
