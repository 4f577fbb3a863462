/**
 * Discovers block devices, and records which disks the node uses. It may use no other package of
 * its module.
 */
package io.ashlar.node.disk;
