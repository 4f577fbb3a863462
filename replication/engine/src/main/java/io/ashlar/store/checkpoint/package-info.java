/** Checkpoints, which bound log replay, free empty segments and commit disk growth. */
package io.ashlar.store.checkpoint;
