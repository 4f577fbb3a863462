package io.ashlar.node.frontend;

import io.ashlar.model.VolumeId;
import io.ashlar.node.frontend.queue.KernelQueue;
import java.io.IOException;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Keeps each device on the front-end that created it, and creates new ones on the chosen one. */
public final class FrontEndRouter implements FrontEnd {
  private final Map<FrontEndKind, FrontEnd> frontEnds;
  private final Supplier<FrontEndChoice> choice;

  public FrontEndRouter(Map<FrontEndKind, FrontEnd> frontEnds, Supplier<FrontEndChoice> choice) {
    this.frontEnds = new EnumMap<>(frontEnds);
    this.choice = choice;
  }

  @Override
  public Optional<ExposedDevice> find(VolumeId volume) {
    return frontEnds.values().stream()
        .<ExposedDevice>flatMap(each -> each.find(volume).stream())
        .findFirst();
  }

  @Override
  public Set<Long> generations(VolumeId volume) throws IOException {
    Set<Long> all = new HashSet<>();
    forEach(each -> all.addAll(each.generations(volume)));
    return all;
  }

  @Override
  public ExposedDevice attach(DeviceSpec spec) throws IOException {
    for (FrontEnd each : frontEnds.values()) {
      if (each.find(spec.volume()).filter(it -> it.generation() == spec.generation()).isPresent()
          || each.generations(spec.volume()).contains(spec.generation())) {
        return each.attach(spec);
      }
    }
    FrontEndChoice chosen = choice.get();
    if (!chosen.usable()) {
      throw new IOException(
          "Cannot create a device for volume %s (%s). Fix the node, or change --front-end (chart value node.frontEnd)."
              .formatted(spec.volume(), chosen.warning()));
    }
    for (var other : frontEnds.entrySet()) {
      if (other.getKey() != chosen.kind()) {
        other.getValue().abandon(spec.volume());
        other.getValue().detach(spec.volume());
      }
    }
    return frontEnds.get(chosen.kind()).attach(spec);
  }

  @Override
  public void resize(VolumeId volume, long sizeBytes) throws IOException {
    forEach(each -> each.resize(volume, sizeBytes));
  }

  /** FUSE comes last: it deletes the device node, through which the others flush. */
  @Override
  public void detach(VolumeId volume) throws IOException {
    forEach(each -> each.detach(volume));
  }

  @Override
  public void revoke(VolumeId volume) throws IOException {
    forEach(each -> each.revoke(volume));
  }

  @Override
  public void abandon(VolumeId volume) throws IOException {
    forEach(each -> each.abandon(volume));
  }

  /** FUSE comes last: it goes by the device node, which the others create too. */
  @Override
  public Optional<KernelQueue> kernelQueue(VolumeId volume) throws IOException {
    for (FrontEnd each : frontEnds.values()) {
      Optional<KernelQueue> queue = each.kernelQueue(volume);
      if (queue.isPresent()) {
        return queue;
      }
    }
    return Optional.empty();
  }

  @Override
  public void renew(VolumeId volume) {
    frontEnds.values().forEach(each -> each.renew(volume));
  }

  @Override
  public Set<VolumeId> volumesToSweep() throws IOException {
    Set<VolumeId> all = new HashSet<>();
    forEach(each -> all.addAll(each.volumesToSweep()));
    return all;
  }

  @Override
  public void sweep(VolumeId volume) throws IOException {
    forEach(each -> each.sweep(volume));
  }

  @Override
  public void removeAll() {
    frontEnds.values().forEach(FrontEnd::removeAll);
  }

  @Override
  public void stop() {
    frontEnds.values().forEach(FrontEnd::stop);
  }

  private interface Action {
    void apply(FrontEnd frontEnd) throws IOException;
  }

  private void forEach(Action action) throws IOException {
    for (FrontEnd each : frontEnds.values()) {
      action.apply(each);
    }
  }
}
