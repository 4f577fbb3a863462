/**
 * Taking a snapshot, and rolling a volume back to one. It may use {@code protocol.io} and the
 * packages below that.
 */
package io.ashlar.protocol.snapshot;
