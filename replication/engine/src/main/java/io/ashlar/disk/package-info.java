/**
 * Implements data disks on files and devices, with I/O threads that hand completions to the loop.
 * It may use {@code partition} and the packages below that.
 */
package io.ashlar.disk;
