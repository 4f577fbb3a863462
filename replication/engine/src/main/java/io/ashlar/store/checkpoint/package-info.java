/**
 * Checkpoints, which bound log replay, free empty segments and commit disk growth. It may use
 * {@code store.log} and the packages below that.
 */
package io.ashlar.store.checkpoint;
