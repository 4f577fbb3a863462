/**
 * Restartable operations on a PersistentVolumeClaim and the workloads that use it. It may use
 * {@code cli.client} and the packages below that.
 */
package io.ashlar.cli.claim;
