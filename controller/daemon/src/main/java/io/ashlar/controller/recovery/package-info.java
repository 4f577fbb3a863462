/** Rebuilds lost volume records from the data disks (docs/internals/recovery.md). */
package io.ashlar.controller.recovery;
