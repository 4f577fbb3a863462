/** What spans the pools of a node's disk classes. */
package io.ashlar.node.pool.internal;
