/**
 * Findings and the status summary: what is wrong with the cluster, and what to do about it. It may
 * use {@code controller.status.operation} and the packages below that.
 */
package io.ashlar.controller.status;
