/**
 * Encodings of superblocks, batches, log entries and summaries (docs/internals/on-disk-format.md).
 */
package io.ashlar.store.format;
