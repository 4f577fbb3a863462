/**
 * Takes over the disks of a node that is down, and reports what that needs. It may use {@code
 * node.pool} and the packages below that.
 */
package io.ashlar.node.adoption;
