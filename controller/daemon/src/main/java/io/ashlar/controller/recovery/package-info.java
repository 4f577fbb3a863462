/**
 * Rebuilds lost volume records from the data disks (docs/internals/recovery.md). It may use {@code
 * controller.cluster} and the packages below that.
 */
package io.ashlar.controller.recovery;
