/**
 * The NFS gateway: a process beside the node daemon that runs NFS-Ganesha and relays NFS between
 * nodes (docs/internals/shared-volumes.md). It may use {@code node.trust} and the packages below
 * that.
 */
package io.ashlar.node.gateway;
