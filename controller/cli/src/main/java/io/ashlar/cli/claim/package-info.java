/** Restartable operations on a PersistentVolumeClaim and the workloads that use it. */
package io.ashlar.cli.claim;
