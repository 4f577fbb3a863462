/**
 * The node daemon's part in shared volumes: it mounts those that it serves, and directs the NFS
 * gateway.
 */
package io.ashlar.node.share;
