/**
 * One view of all long-running work, derived from the records of volumes and backups. It may use
 * {@code controller.protection} and the packages below that.
 */
package io.ashlar.controller.status.operation;
