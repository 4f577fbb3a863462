package io.ashlar.wire;

/**
 * Asks a member whose pool is full for the credit of one write. The response is {@link
 * Message.Done}.
 *
 * @param spent the credit that the coordinator has used on this connection
 * @param resumed the device is older than this connection
 */
public record Reserve(
    long request, int epoch, long firstBlock, int blocks, long spent, boolean resumed)
    implements Message {
  public static final int BLOCKS_MAX = 256;
}
