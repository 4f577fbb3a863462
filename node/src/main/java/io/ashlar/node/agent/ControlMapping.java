package io.ashlar.node.agent;

import static io.ashlar.model.Invariants.require;

import io.ashlar.control.MembershipMapping;
import io.ashlar.control.network.AdviceMapping;
import io.ashlar.model.Compression;
import io.ashlar.model.FailureMode;
import io.ashlar.model.IoLimits;
import io.ashlar.model.NodeId;
import io.ashlar.model.ReadRouting;
import io.ashlar.model.VolumeId;
import io.ashlar.model.VolumeView;
import io.ashlar.model.WriteThrough;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** control/v1 messages as values and back, the node's side of it. */
final class ControlMapping {
  private ControlMapping() {}

  static VolumeView view(io.ashlar.control.v1.VolumeView message) {
    return new VolumeView(
        new VolumeId(message.getVolumeId()),
        message.getRevision(),
        message.getSizeBytes(),
        message.getReplicas(),
        failureMode(message.getFailureMode()),
        compression(message.getCompression()),
        MembershipMapping.membership(message.getMembership()),
        new IoLimits(message.getIoLimitsMap()),
        new ReadRouting(
            ReadRouting.Policy.of(message.getReadPolicy()),
            message.getZonesMap().entrySet().stream()
                .collect(Collectors.toMap(it -> new NodeId(it.getKey()), Map.Entry::getValue))),
        WriteThrough.of(message.getWriteThrough()),
        AdviceMapping.advice(message));
  }

  private static FailureMode failureMode(String text) {
    return text.matches("[0-9]")
        ? new FailureMode(FailureMode.Kind.TOLERATE, Integer.parseInt(text))
        : new FailureMode(FailureMode.Kind.valueOf(text.toUpperCase(Locale.ROOT)), 0);
  }

  /** One that is not known is refused: blocks of such a volume could not be read back. */
  private static Compression compression(String text) {
    if (text.isEmpty()) {
      return Compression.NONE;
    }
    Optional<Compression> known = Compression.of(text);
    require(known.isPresent(), "compression '%s' of a volume is not known here", text);
    return known.get();
  }
}
