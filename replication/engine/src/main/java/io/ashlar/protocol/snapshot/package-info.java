/** Taking a snapshot, and rolling a volume back to one. */
package io.ashlar.protocol.snapshot;
