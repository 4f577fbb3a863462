/**
 * Shared volumes: their clients, and the placement and failover of their NFS servers
 * (docs/internals/shared-volumes.md).
 */
package io.ashlar.controller.attachment.share;
