/** Creates, finds and deletes snapshots and group snapshots. */
package io.ashlar.controller.snapshot;
