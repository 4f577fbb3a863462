/**
 * Encodings of superblocks, batches, log entries and summaries (docs/internals/on-disk-format.md).
 * It may use {@code store.map} and the packages below that.
 */
package io.ashlar.store.format;
