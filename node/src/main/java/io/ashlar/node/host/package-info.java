/**
 * Handles the host around the daemon: its state directory, shutdowns, crashes and takeovers. It may
 * use {@code node.agent} and the packages below that.
 */
package io.ashlar.node.host;
