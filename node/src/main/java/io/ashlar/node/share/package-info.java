/**
 * The node daemon's part in shared volumes: it mounts those that it serves, and directs the NFS
 * gateway. It may use {@code node.gateway} and the packages below that.
 */
package io.ashlar.node.share;
