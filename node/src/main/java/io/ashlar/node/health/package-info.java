/**
 * Watches the node's disks, memory and progress, and reports their health. It may use {@code
 * node.pool} and the packages below that.
 */
package io.ashlar.node.health;
