/**
 * Creates, finds and deletes snapshots and group snapshots. It may use {@code controller.replica}
 * and the packages below that.
 */
package io.ashlar.controller.snapshot;
