package io.ashlar.store;

/** The location of one piece of a checkpoint record. */
record CheckpointPiece(int place, int lengthBytes, int crc) {
  int pages() {
    return Format.pages(lengthBytes);
  }
}
