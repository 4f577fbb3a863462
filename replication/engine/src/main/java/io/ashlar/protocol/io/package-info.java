/**
 * The coordinator's data path: writes and their acknowledgement, reads with read repair, and
 * flushes. It may use {@code protocol.state} and the packages below that.
 */
package io.ashlar.protocol.io;
