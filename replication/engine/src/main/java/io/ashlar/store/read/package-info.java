/**
 * The read path: coalesced, checksummed reads of blocks, index pages and segment summaries. It may
 * use {@code store.segment} and the packages below that.
 */
package io.ashlar.store.read;
