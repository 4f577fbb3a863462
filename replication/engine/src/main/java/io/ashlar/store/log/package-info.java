/** The write path: batching into append-only streams, segment summaries and group commit. */
package io.ashlar.store.log;
