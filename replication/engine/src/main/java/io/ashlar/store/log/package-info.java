/**
 * The write path: batching into append-only streams, segment summaries and group commit. It may use
 * {@code store.replica} and the packages below that.
 */
package io.ashlar.store.log;
