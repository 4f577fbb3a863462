package io.ashlar.model;

import java.util.Optional;

/**
 * What a coordinator sees of a volume's record.
 *
 * @param revision of the whole record; a compare-and-set expects it
 * @param replicas copies besides the first
 * @param advice empty if the controller has none
 */
public record VolumeView(
    VolumeId volume,
    long revision,
    long sizeBytes,
    int replicas,
    FailureMode failureMode,
    Compression compression,
    Membership membership,
    IoLimits limits,
    ReadRouting reads,
    WriteThrough writeThrough,
    Optional<PeerAdvice> advice) {

  /** In-sync copies that writes need. */
  public int copiesToWrite() {
    return failureMode.copiesToWrite(replicas);
  }

  public VolumeView withReads(ReadRouting next) {
    return new VolumeView(
        volume,
        revision,
        sizeBytes,
        replicas,
        failureMode,
        compression,
        membership,
        limits,
        next,
        writeThrough,
        advice);
  }

  public VolumeView withAdvice(Optional<PeerAdvice> next) {
    return new VolumeView(
        volume,
        revision,
        sizeBytes,
        replicas,
        failureMode,
        compression,
        membership,
        limits,
        reads,
        writeThrough,
        next);
  }

  public VolumeView withWriteThrough(WriteThrough next) {
    return new VolumeView(
        volume,
        revision,
        sizeBytes,
        replicas,
        failureMode,
        compression,
        membership,
        limits,
        reads,
        next,
        advice);
  }
}
