package io.ashlar.controller.cluster.request;

import io.ashlar.controller.state.VolumeUse;
import java.util.List;
import java.util.Optional;

/** The combinations of access type and access mode that volumes support. */
public final class VolumeUses {
  public static final String SINGLE_NODE_WRITER = "SINGLE_NODE_WRITER";
  public static final String MULTI_NODE_MULTI_WRITER = "MULTI_NODE_MULTI_WRITER";

  private static final String DEFAULT_FILE_SYSTEM = "ext4";
  private static final List<String> FILE_SYSTEMS = List.of(DEFAULT_FILE_SYSTEM, "xfs");
  private static final List<String> ACCESS_MODES =
      List.of(
          SINGLE_NODE_WRITER,
          "SINGLE_NODE_READER_ONLY",
          "SINGLE_NODE_SINGLE_WRITER",
          "SINGLE_NODE_MULTI_WRITER",
          "MULTI_NODE_READER_ONLY",
          MULTI_NODE_MULTI_WRITER);

  private VolumeUses() {}

  public static VolumeUse block(String accessMode) {
    return new VolumeUse(true, "", accessMode);
  }

  /**
   * @param fileSystem empty for the default
   */
  public static VolumeUse mount(String fileSystem, String accessMode) {
    return new VolumeUse(
        false, fileSystem.isEmpty() ? DEFAULT_FILE_SYSTEM : fileSystem, accessMode);
  }

  /** Each use must be supported, and one volume must be able to serve them all. */
  public static void requireSupported(List<VolumeUse> uses) {
    if (uses.isEmpty()) {
      throw Checks.invalid("volume_capabilities are required");
    }
    uses.forEach(VolumeUses::requireSupported);
    if (uses.stream().map(VolumeUse::block).distinct().count() > 1) {
      throw Checks.invalid("a volume is either a block device or a file system, not both");
    }
    if (uses.stream().map(VolumeUse::fsType).distinct().count() > 1) {
      throw Checks.invalid("a volume can have only one file system");
    }
  }

  public static void requireSupported(VolumeUse use) {
    Optional<String> reason = unsupportedReason(use);
    if (reason.isPresent()) {
      throw Checks.invalid("%s", reason.get());
    }
  }

  /** Empty if the use is supported. */
  public static Optional<String> unsupportedReason(VolumeUse use) {

    if (!ACCESS_MODES.contains(use.accessMode())) {
      return Optional.of(
          "access mode %s is not supported: use %s"
              .formatted(
                  use.accessMode(),
                  use.multiNode() ? MULTI_NODE_MULTI_WRITER : SINGLE_NODE_WRITER));
    }
    return use.block() || FILE_SYSTEMS.contains(use.fsType())
        ? Optional.empty()
        : Optional.of("file system '%s' is not supported: ext4 or xfs".formatted(use.fsType()));
  }
}
