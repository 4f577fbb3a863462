/**
 * Finds the bottleneck of a volume's I/O from the nodes' statistics. It may use {@code
 * controller.cluster.request} and the packages below that.
 */
package io.ashlar.controller.status.diagnosis;
