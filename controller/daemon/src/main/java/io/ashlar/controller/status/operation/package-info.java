/** One view of all long-running work, derived from the records of volumes and backups. */
package io.ashlar.controller.status.operation;
