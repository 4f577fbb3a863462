/**
 * The node's side of control/v1 as a server: requests for replicas, coordinators and statistics.
 */
package io.ashlar.node.rpc;
