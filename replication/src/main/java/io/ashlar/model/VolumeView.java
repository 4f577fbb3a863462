package io.ashlar.model;

/**
 * What a coordinator sees of a volume's record.
 *
 * @param revision of the whole record; a compare-and-set expects it
 * @param replicas copies besides the first
 */
public record VolumeView(
    VolumeId volume,
    long revision,
    long sizeBytes,
    int replicas,
    FailureMode failureMode,
    Compression compression,
    Membership membership,
    IoLimits limits) {

  /** Without I/O limits. */
  public VolumeView(
      VolumeId volume,
      long revision,
      long sizeBytes,
      int replicas,
      FailureMode failureMode,
      Compression compression,
      Membership membership) {
    this(
        volume, revision, sizeBytes, replicas, failureMode, compression, membership, IoLimits.NONE);
  }

  /** In-sync copies that writes need. */
  public int copiesToWrite() {
    return failureMode.copiesToWrite(replicas);
  }
}
