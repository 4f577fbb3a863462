/** The history of a claim: its lineage, its restore points, and what keeps them from deletion. */
package io.ashlar.controller.cluster.history;
