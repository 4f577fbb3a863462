package io.ashlar.sanity.backup;

/** A snapshot, a backup, or a backup tool's copy, and the bytes that it must hold. */
final class HistoryPoint {
  final String id;
  final ModelledVolume volume;
  final byte[] content;

  HistoryPoint(String id, ModelledVolume volume, byte[] content) {
    this.id = id;
    this.volume = volume;
    this.content = content;
  }
}
