/** The cluster simulator; docs/internals/cluster-simulation.md describes it. */
package io.ashlar.controller.sim;
