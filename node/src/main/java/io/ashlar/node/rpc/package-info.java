/**
 * The node's side of control/v1 as a server: requests for replicas, coordinators and statistics. It
 * may use {@code node.admin} and the packages below that.
 */
package io.ashlar.node.rpc;
