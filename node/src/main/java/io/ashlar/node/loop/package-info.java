/**
 * A node's data loops, and the assignment of volumes to them. It may use no other package of its
 * module.
 */
package io.ashlar.node.loop;
