/**
 * Serves the local administration API on a Unix socket. It may use {@code node.pool} and the
 * packages below that.
 */
package io.ashlar.node.admin;
