/** A node's data loops, and the assignment of volumes to them. */
package io.ashlar.node.loop;
