/** Settings and loop devices on top of a volume's block device. */
package io.ashlar.node.mount.internal;
