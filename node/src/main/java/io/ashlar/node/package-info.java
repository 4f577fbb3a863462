/**
 * Reads the node daemon's configuration, and wires its data plane, agent and CSI service. It may
 * use {@code node.warmup} and the packages below that.
 */
package io.ashlar.node;
