/** Snapshot creation, deletion and expiry. */
package io.ashlar.controller.reconcile.snapshot;
