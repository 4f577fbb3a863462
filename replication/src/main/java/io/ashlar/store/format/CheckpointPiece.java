package io.ashlar.store.format;

/** The location of one piece of a checkpoint record. */
public record CheckpointPiece(int place, int lengthBytes, int crc) {
  public int pages() {
    return Format.pages(lengthBytes);
  }
}
