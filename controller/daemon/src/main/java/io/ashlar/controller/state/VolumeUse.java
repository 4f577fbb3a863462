package io.ashlar.controller.state;

import io.ashlar.model.StoredAs;

/**
 * One way of using a volume.
 *
 * @param block the raw device; else a file system
 * @param fsType "" for block
 * @param accessMode CSI's name of the mode
 */
public record VolumeUse(
    @StoredAs(value = "block", identity = true) boolean block,
    @StoredAs(value = "fsType", identity = true) String fsType,
    @StoredAs(value = "accessMode", identity = true) String accessMode) {
  public boolean multiNode() {
    return accessMode.startsWith("MULTI_NODE_");
  }

  /** Several nodes share a file system. A raw block volume is attached to each of them instead. */
  public boolean overNfs() {
    return multiNode() && !block;
  }

  public boolean readerOnly() {
    return accessMode.endsWith("_READER_ONLY");
  }

  @Override
  public String toString() {
    return accessMode + " " + (block ? "block" : "mount " + fsType);
  }
}
