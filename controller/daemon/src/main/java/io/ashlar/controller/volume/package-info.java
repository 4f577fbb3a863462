/**
 * Creates, changes and deletes volumes. The entry point is {@link
 * io.ashlar.controller.volume.VolumeService}.
 */
package io.ashlar.controller.volume;
