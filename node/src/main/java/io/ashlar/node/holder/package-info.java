/**
 * Keeps FUSE descriptors open in a small process of its own while the node daemon restarts. It may
 * use no other package of its module.
 */
package io.ashlar.node.holder;
