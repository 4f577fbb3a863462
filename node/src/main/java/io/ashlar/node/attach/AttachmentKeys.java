package io.ashlar.node.attach;

import io.ashlar.codec.DataKey;
import io.ashlar.codec.VolumeKey;
import io.ashlar.codec.VolumeKey.Origin;
import io.ashlar.control.v1.GetDataKeyReply;
import io.ashlar.control.v1.GetDataKeyRequest;
import io.ashlar.control.v1.RecordKeyRequest;
import io.ashlar.control.v1.VolumeView;
import io.ashlar.keys.KeyException;
import io.ashlar.keys.KeySources;
import io.ashlar.keys.Keyring;
import io.ashlar.keys.WrappedKey;
import io.ashlar.model.VolumeId;
import io.ashlar.node.holder.DescriptorKeeper;
import io.ashlar.node.holder.DescriptorKeeper.Held;
import io.ashlar.node.holder.DescriptorKeeper.HeldKey;
import io.ashlar.sys.SecretMemory;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data keys of encrypted volumes that are attached here. The first attachment unwraps one with
 * what the CSI call brings, or this machine's key file; a controller unwraps those under the
 * cluster key. For a restart of the daemon, which nobody tells the secrets again, it stays in
 * memory of the device holder's, who cannot read it: never on a disk. It goes with the attachment.
 *
 * <p>May wait for the holder, a key service and the controller; calls for one volume come one after
 * the other.
 */
public final class AttachmentKeys {
  private static final Logger LOG = LoggerFactory.getLogger(AttachmentKeys.class);

  /** Beside the device, which the holder has under the volume's own name. */
  private static final String NAME_SUFFIX = ".key";

  private final DescriptorKeeper keeper;
  private final Consumer<RecordKeyRequest> records;
  private final KeySources sources;
  private final Optional<Function<GetDataKeyRequest, GetDataKeyReply>> controller;

  /** Of the secrets that are kept: open for as long as they are. */
  private final Map<HeldKey, Integer> descriptors = new ConcurrentHashMap<>();

  /**
   * @param controller releases the data keys that the cluster key wraps
   */
  public AttachmentKeys(
      DescriptorKeeper keeper,
      Consumer<RecordKeyRequest> records,
      KeySources sources,
      Optional<Function<GetDataKeyRequest, GetDataKeyReply>> controller) {
    this.keeper = keeper;
    this.records = records;
    this.sources = sources;
    this.controller = controller;
  }

  /**
   * Empty if the volume is not encrypted. Changes nothing if there is no right key.
   *
   * @param view of a volume that is attached here
   * @throws KeyException if there is none
   * @throws StatusRuntimeException if the controller does not release it
   * @throws IOException if the device holder does not answer
   */
  Optional<VolumeKey> unlock(VolumeView view, Map<String, String> secrets) throws IOException {
    if (!view.hasKey()) {
      return Optional.empty();
    }
    VolumeId volume = new VolumeId(view.getVolumeId());
    WrappedKey wrapped = new WrappedKey(view.getKey().getText(), view.getKey().getCheck());
    HeldKey name = name(volume, view.getMembership().getGeneration());
    Optional<DataKey> kept = kept(name).filter(key -> key.check().equals(wrapped.check()));
    if (kept.isPresent()) {
      return Optional.of(new VolumeKey(kept.get(), origins(view)));
    }
    if (wrapped.needsClusterKey() && controller.isPresent()) {
      DataKey fetched = fetch(volume, name.generation(), wrapped);
      keep(name, fetched);
      return Optional.of(new VolumeKey(fetched, origins(view)));
    }
    Keyring keyring = sources.keyring(secrets);
    DataKey key = keyring.unwrap(wrapped);
    keep(name, key);
    renew(keyring, wrapped, volume, name.generation());
    return Optional.of(new VolumeKey(key, origins(view)));
  }

  private DataKey fetch(VolumeId volume, long generation, WrappedKey wrapped) {
    GetDataKeyRequest request =
        GetDataKeyRequest.newBuilder()
            .setVolumeId(volume.value())
            .setGeneration(generation)
            .build();
    return Keyring.verified(
        controller.orElseThrow().apply(request).getDataKey().toByteArray(), wrapped);
  }

  /** The volumes that its blocks were written to: a clone's sources, then itself. */
  public static List<Origin> origins(VolumeView view) {
    List<Origin> origins = new ArrayList<>();
    view.getOriginsList()
        .forEach(
            its -> origins.add(new Origin(new VolumeId(its.getVolumeId()), its.getLastEpoch())));
    origins.add(new Origin(new VolumeId(view.getVolumeId()), Integer.MAX_VALUE));
    return origins;
  }

  private static HeldKey name(VolumeId volume, long generation) {
    return new HeldKey(new VolumeId(volume.value() + NAME_SUFFIX), generation);
  }

  private Optional<DataKey> kept(HeldKey name) throws IOException {
    if (keeper.list().stream().noneMatch(held -> held.key().equals(name))) {
      return Optional.empty();
    }
    int descriptor = keeper.take(name).getFirst();
    noteOpen(name, descriptor);
    return Optional.of(new DataKey(SecretMemory.read(descriptor, DataKey.BYTES)));
  }

  private void keep(HeldKey name, DataKey key) throws IOException {
    int descriptor = SecretMemory.hold(key.secret());
    try {
      keeper.hold(new Held(name, new byte[0]), List.of(descriptor));
    } catch (IOException notKept) {
      SecretMemory.close(descriptor);
      throw notKept;
    }
    noteOpen(name, descriptor);
  }

  private void noteOpen(HeldKey name, int descriptor) {
    Integer before = descriptors.put(name, descriptor);
    if (before != null) {
      SecretMemory.close(before);
    }
  }

  /** After the wrapping key was rotated. The old text is as good until that key is thrown away. */
  private void renew(Keyring keyring, WrappedKey wrapped, VolumeId volume, long generation) {
    try {
      Optional<WrappedKey> renewed = keyring.renewed(wrapped);
      if (renewed.isPresent()) {
        records.accept(request(volume, generation, renewed.get()));
        LOG.info(
            "event=key_wrapped_anew volume={} by={} before={}",
            volume,
            renewed.get().wrappedBy(),
            wrapped.wrappedBy());
      }
    } catch (KeyException | StatusRuntimeException e) {
      LOG.warn("event=key_not_wrapped_anew volume={} reason=\"{}\"", volume, e.getMessage());
    }
  }

  private static RecordKeyRequest request(VolumeId volume, long generation, WrappedKey key) {
    return RecordKeyRequest.newBuilder()
        .setVolumeId(volume.value())
        .setGeneration(generation)
        .setKey(
            io.ashlar.control.v1.WrappedKey.newBuilder().setText(key.text()).setCheck(key.check()))
        .build();
  }

  /** The attachment is over. Nothing kept is success. */
  void forget(VolumeId volume) throws IOException {
    VolumeId kept = name(volume, 0).volume();
    for (Held held : keeper.list()) {
      if (held.key().volume().equals(kept)) {
        keeper.drop(held.key());
        Integer descriptor = descriptors.remove(held.key());
        if (descriptor != null) {
          SecretMemory.close(descriptor);
        }
      }
    }
  }
}
