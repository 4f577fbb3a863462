/** The node's replication address, and whether it can reach those of its peers. */
package io.ashlar.node.network;
