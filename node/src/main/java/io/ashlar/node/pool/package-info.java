/** Opens the node's disks as one pool, and adds, drains and removes them online. */
package io.ashlar.node.pool;
