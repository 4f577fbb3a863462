package io.ashlar.model;

/** Creates a {@link CloneSource} with defaults for what most tests do not vary. */
public final class TestCloneSources {
  private TestCloneSources() {}

  public static CloneSource of(VolumeId volume, Snapshot snapshot) {
    return new CloneSource(volume, snapshot, CloneLink.NONE);
  }
}
