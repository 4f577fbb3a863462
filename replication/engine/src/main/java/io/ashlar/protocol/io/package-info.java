/**
 * The coordinator's data path: writes and their acknowledgement, reads with read repair, and
 * flushes.
 */
package io.ashlar.protocol.io;
