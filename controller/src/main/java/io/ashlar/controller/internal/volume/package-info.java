/**
 * Creates, changes and deletes volumes. The entry point is {@link
 * io.ashlar.controller.internal.volume.VolumeService}.
 */
package io.ashlar.controller.internal.volume;
