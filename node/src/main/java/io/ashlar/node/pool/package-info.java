/**
 * Opens the node's disks as one pool, and adds, drains and removes them online. It may use {@code
 * node.metrics} and the packages below that.
 */
package io.ashlar.node.pool;
