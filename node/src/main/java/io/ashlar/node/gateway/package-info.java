/**
 * The NFS gateway: a process beside the node daemon that runs NFS-Ganesha and relays NFS between
 * nodes (docs/internals/shared-volumes.md).
 */
package io.ashlar.node.gateway;
