package io.ashlar.codec;

import io.ashlar.block.BlockSeal;
import io.ashlar.block.Payload;

/**
 * The encoded blocks of a write. The holder releases one reference to the payload.
 *
 * @param crcs CRC32C of each block's stored bytes
 * @param seals each block's encoding, null for a plain block; null if all are plain
 * @param payload the stored bytes, concatenated
 */
public record EncodedBlocks(int[] crcs, BlockSeal[] seals, Payload payload) {}
