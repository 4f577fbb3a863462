/**
 * Snapshots and group snapshots. It may use {@code controller.api.volume} and the packages below
 * that.
 */
package io.ashlar.controller.api.snapshot;
