/** Snapshots and group snapshots. */
package io.ashlar.controller.api.snapshot;
