/**
 * Shared volumes: their clients, and the placement and failover of their NFS servers
 * (docs/internals/shared-volumes.md). It may use {@code controller.replica} and the packages below
 * that.
 */
package io.ashlar.controller.attachment.share;
