/** The read path: coalesced, checksummed reads of blocks, index pages and segment summaries. */
package io.ashlar.store.read;
