/**
 * Block encoding: compression, encryption and checksums, done at the coordinator. Replicas treat
 * the stored bytes as opaque. Unrelated to the sealing of epochs.
 *
 * <p>Depends only on {@code block} and {@code model}. Nothing blocks, except for loading native
 * code on first use.
 */
package io.ashlar.seal;
