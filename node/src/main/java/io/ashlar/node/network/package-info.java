/**
 * The node's replication address, and whether it can reach those of its peers. It may use {@code
 * node.gateway} and the packages below that.
 */
package io.ashlar.node.network;
