package io.ashlar.controller.api.volume;

import io.ashlar.controller.cluster.parameter.ParameterUpdate;
import io.ashlar.controller.cluster.request.VolumeUses;
import io.ashlar.controller.snapshot.TakenSnapshot;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.VolumeKeys;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeUse;
import io.ashlar.controller.volume.SizeRange;
import io.ashlar.controller.volume.VolumeRequest;
import io.ashlar.controller.volume.VolumeUpdate;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Request bodies about volumes, and their translation to the volume service's types. */
public final class VolumeRequests {
  /** Stricter than CSI, because names appear in paths. */
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][-A-Za-z0-9_.]{0,127}");

  private VolumeRequests() {}

  /**
   * @param sizeBytes null for the size of the source
   * @param fileSystem null for that of the source, or else the default
   * @param parameters null for none
   * @param fromSnapshot id or name of the source; null for none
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
    VolumeRequest toRequest(
        Function<String, TakenSnapshot> snapshots, Function<String, VolumeRecord> volumes) {
      requireName(name);
      if (fromSnapshot != null && fromVolume != null) {
        throw invalid("give fromSnapshot or fromVolume, not both");
      }
      Map<String, String> given = texts(parameters);
      SizeRange size =
          sizeBytes == null && (fromSnapshot != null || fromVolume != null)
              ? SizeRange.ANY
              : size(sizeBytes);
      VolumeRequest.Source source = new VolumeRequest.Empty();
      String defaultFileSystem = "ext4";
      if (fromSnapshot != null) {
        TakenSnapshot snapshot = snapshots.apply(fromSnapshot);
        source = new VolumeRequest.FromSnapshot(snapshot.id());
        defaultFileSystem = VolumeJson.fileSystem(snapshot.volume());
      } else if (fromVolume != null) {
        VolumeRecord volume = volumes.apply(fromVolume);
        source = new VolumeRequest.FromVolume(volume.id().value());
        defaultFileSystem = VolumeJson.fileSystem(volume);
      }
      VolumeUse use =
          use(
              Objects.requireNonNullElse(fileSystem, defaultFileSystem),
              Boolean.TRUE.equals(shared));
      return VolumeRequest.of(name, size, use, given).withSource(source);
    }
  }

  /**
   * Null fields are left unchanged.
   *
   * @param rollbackTo id or name of a snapshot; nothing else may be changed with it
   * @param promote the node whose replica becomes authoritative; likewise exclusive
   * @param userIsGone with promote: the last node to use the volume no longer writes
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

    VolumeUpdate toUpdate() {
      if (sizeBytes == null && (parameters == null || parameters.isEmpty())) {
        throw invalid(
            "nothing is to be changed: want sizeBytes, parameters, rollbackTo or promote");
      }
      return new VolumeUpdate(
          Optional.ofNullable(sizeBytes).map(VolumeRequests::size),
          ParameterUpdate.parse(texts(parameters)));
    }
  }

  /** Of a volume or a snapshot. */
  public static void requireName(String name) {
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

  public static VolumeRequest blank(
      String name,
      Long sizeBytes,
      String fileSystem,
      boolean shared,
      Map<String, String> parameters) {
    requireName(name);
    return VolumeRequest.of(name, size(sizeBytes), use(fileSystem, shared), texts(parameters));
  }

  private static SizeRange size(Long sizeBytes) {
    if (sizeBytes == null || sizeBytes <= 0) {
      throw invalid("sizeBytes is %s: want a number above 0", sizeBytes);
    }
    return SizeRange.exactly(sizeBytes);
  }

  private static Map<String, String> texts(Map<String, String> parameters) {
    if (parameters == null) {
      return Map.of();
    }
    parameters.forEach((key, value) -> {
      if (value == null) {
        throw invalid("parameter '%s' is null: want a text", key);
      }
    });
    return parameters;
  }

  static VolumeUse use(String fileSystem, boolean shared) {
    String mode = shared ? VolumeUses.MULTI_NODE_MULTI_WRITER : VolumeUses.SINGLE_NODE_WRITER;
    return fileSystem.equals(VolumeJson.RAW)
        ? VolumeUses.block(mode)
        : VolumeUses.mount(fileSystem, mode);
  }

  private static RefusedException invalid(String format, Object... arguments) {
    return new RefusedException(Kind.INVALID, format, arguments);
  }
}
