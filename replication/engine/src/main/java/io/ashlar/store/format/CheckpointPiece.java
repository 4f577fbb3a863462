package io.ashlar.store.format;

import io.ashlar.store.map.Place;

/** The location of one piece of a checkpoint record. */
public record CheckpointPiece(int place, int lengthBytes, int crc, int region) {

  public CheckpointPiece(long pageNumber, int lengthBytes, int crc) {
    this((int) pageNumber, lengthBytes, crc, Place.regionOf(pageNumber));
  }

  public long pageNumber() {
    return Place.pageNumber(region, place);
  }

  public int pages() {
    return Format.pages(lengthBytes);
  }
}
