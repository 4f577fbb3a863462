/**
 * Exposes a volume as a loop device on a FUSE file. It may use {@code node.holder} and the packages
 * below that.
 *
 * <p>Only child processes touch that file: a daemon thread that waited there when the daemon is
 * killed would wait for the next daemon. The volume's loop reads requests and writes replies.
 */
package io.ashlar.node.frontend.fuse;
