/**
 * The history of a claim: its lineage, its restore points, and what keeps them from deletion. It
 * may use {@code controller.cluster} and the packages below that.
 */
package io.ashlar.controller.cluster.history;
