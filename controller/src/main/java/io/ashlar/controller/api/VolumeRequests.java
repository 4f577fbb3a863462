package io.ashlar.controller.api;

import io.ashlar.controller.csi.Snapshots;
import io.ashlar.controller.csi.VolumeChanges.Change;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.VolumeKeys;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.csi.v1.CapacityRange;
import io.ashlar.csi.v1.CreateVolumeRequest;
import io.ashlar.csi.v1.VolumeCapability;
import io.ashlar.csi.v1.VolumeCapability.AccessMode.Mode;
import io.ashlar.model.Blocks;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/** What clients send about volumes, and what that is in the words of CSI, which does the work. */
final class VolumeRequests {
  private static final long SIZE_UNIT = 1L << 20;

  /** Names are parts of paths here; those that come by CSI may be anything. */
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][-A-Za-z0-9_.]{0,127}");

  private VolumeRequests() {}

  /**
   * @param sizeBytes null for as much as it is made from
   * @param fileSystem null for that of what it is made from, or else the default
   * @param parameters null for none
   * @param fromSnapshot id or name of what it begins with; null for nothing
   * @param fromVolume the same
   * @param shared whether several nodes can mount it; null for false
   */
  record NewVolume(
      String name,
      Long sizeBytes,
      String fileSystem,
      Map<String, String> parameters,
      String fromSnapshot,
      String fromVolume,
      Boolean shared) {
    /**
     * @param snapshots by id or name
     * @param volumes the same
     */
    CreateVolumeRequest toCsi(
        Function<String, Snapshots.Taken> snapshots, Function<String, VolumeRecord> volumes) {
      requireName(name);
      if (fromSnapshot != null && fromVolume != null) {
        throw invalid("a volume is made from a snapshot or from a volume, not from both");
      }
      CreateVolumeRequest.Builder request =
          CreateVolumeRequest.newBuilder().setName(name).putAllParameters(texts(parameters));
      String otherwise = "ext4";
      if (sizeBytes != null || (fromSnapshot == null && fromVolume == null)) {
        requireSize(sizeBytes);
        request.setCapacityRange(exactly(sizeBytes));
      }
      if (fromSnapshot != null) {
        Snapshots.Taken source = snapshots.apply(fromSnapshot);
        request.getVolumeContentSourceBuilder().getSnapshotBuilder().setSnapshotId(source.id());
        otherwise = VolumeJson.fileSystem(source.volume());
      } else if (fromVolume != null) {
        VolumeRecord source = volumes.apply(fromVolume);
        request.getVolumeContentSourceBuilder().getVolumeBuilder().setVolumeId(source.id().value());
        otherwise = VolumeJson.fileSystem(source);
      }
      request.addVolumeCapabilities(capability(Objects.requireNonNullElse(fileSystem, otherwise)));
      if (Boolean.TRUE.equals(shared)) {
        request
            .getVolumeCapabilitiesBuilder(0)
            .getAccessModeBuilder()
            .setMode(Mode.MULTI_NODE_MULTI_WRITER);
      }
      return request.build();
    }
  }

  /**
   * What is null stays as it is.
   *
   * @param rollbackTo id or name of a snapshot; nothing else may be changed with it
   * @param promote node with a copy that is to be the volume; nothing else either
   * @param userIsGone with that: whoever used the volume last does so no more
   */
  record VolumeChange(
      Long sizeBytes,
      Map<String, String> parameters,
      String rollbackTo,
      String promote,
      Boolean userIsGone) {
    /** Whether it is about size and parameters. */
    boolean isOfSpec() {
      return sizeBytes != null || parameters != null;
    }

    Change toChange() {
      if (sizeBytes == null && (parameters == null || parameters.isEmpty())) {
        throw invalid(
            "nothing is to be changed: want sizeBytes, parameters, rollbackTo or promote");
      }
      if (sizeBytes != null) {
        requireSize(sizeBytes);
      }
      return Change.of(
          Optional.ofNullable(sizeBytes).map(VolumeRequests::exactly), texts(parameters));
    }
  }

  /** Of a volume or a snapshot. */
  static void requireName(String name) {
    if (name == null || !NAME.matcher(name).matches()) {
      throw invalid(
          "name '%s' is not possible: want 1 to 128 letters, digits, '-', '_' and '.', the first a"
              + " letter or digit",
          name);
    }
    if (VolumeKeys.ofId(name).isPresent()) {
      throw invalid("name '%s' looks like the id of a volume: want another one", name);
    }
  }

  /** For a volume that a backup or an image will fill. */
  static CreateVolumeRequest blank(
      String name, Long sizeBytes, String fileSystem, Map<String, String> parameters) {
    requireName(name);
    requireSize(sizeBytes);
    return CreateVolumeRequest.newBuilder()
        .setName(name)
        .setCapacityRange(exactly(sizeBytes))
        .putAllParameters(texts(parameters))
        .addVolumeCapabilities(capability(fileSystem))
        .build();
  }

  private static void requireSize(Long sizeBytes) {
    if (sizeBytes == null || sizeBytes <= 0) {
      throw invalid("sizeBytes is %s: want a number above 0", sizeBytes);
    }
  }

  private static Map<String, String> texts(Map<String, String> parameters) {
    if (parameters == null) {
      return Map.of();
    }
    parameters.forEach(
        (key, value) -> {
          if (value == null) {
            throw invalid("parameter '%s' is null: want a text", key);
          }
        });
    return parameters;
  }

  /** But for what sizes are rounded up to. One beyond all bounds is refused by whoever reads it. */
  private static CapacityRange exactly(long sizeBytes) {
    CapacityRange.Builder range = CapacityRange.newBuilder().setRequiredBytes(sizeBytes);
    return sizeBytes > Blocks.VOLUME_BYTES_MAX
        ? range.build()
        : range.setLimitBytes((sizeBytes + SIZE_UNIT - 1) / SIZE_UNIT * SIZE_UNIT).build();
  }

  static VolumeCapability capability(String fileSystem) {
    VolumeCapability.Builder capability = VolumeCapability.newBuilder();
    capability.getAccessModeBuilder().setMode(Mode.SINGLE_NODE_WRITER);
    if (fileSystem.equals(VolumeJson.RAW)) {
      capability.getBlockBuilder();
    } else {
      capability.getMountBuilder().setFsType(fileSystem);
    }
    return capability.build();
  }

  private static RefusedException invalid(String format, Object... arguments) {
    return new RefusedException(Kind.INVALID, format, arguments);
  }
}
