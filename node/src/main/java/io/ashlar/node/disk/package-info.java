/**
 * Block device discovery, and the files that record which disks the node uses. Independent of the
 * store.
 */
package io.ashlar.node.disk;
