/**
 * Defines the {@link io.ashlar.block.BlockDevice} that front-ends see, and the leased buffers that
 * carry its bytes. It may use only {@code model} of its module.
 */
package io.ashlar.block;
