package io.ashlar.backup;

import io.ashlar.codec.DataKey;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One intact manifest as it is stored, which shows what a repository without its marker is. */
final class ManifestSample {
  private static final int TRIES_MAX = 32;

  private final String key;
  private final byte[] stored;

  private ManifestSample(String key, byte[] stored) {
    this.key = key;
    this.stored = stored;
  }

  /** Empty if the store has no intact manifest. */
  static Optional<ManifestSample> in(ObjectStore store) {
    List<ObjectStore.Listed> listed = new ArrayList<>();
    store.list(
        VolumeObjects.MANIFESTS,
        it -> {
          if (listed.size() < TRIES_MAX && !it.archived() && ObjectNames.isValid(it.name())) {
            listed.add(it);
          }
        });
    for (ObjectStore.Listed object : listed) {
      Optional<byte[]> stored =
          store.get(object.key(), in -> in.readNBytes(VolumeObjects.DOCUMENT_BYTES_MAX));
      if (stored.isPresent()
          && ObjectNames.of(ObjectNames.writer(object.name()), ByteBuffer.wrap(stored.get()))
              .equals(object.name())) {
        return Optional.of(new ManifestSample(object.key(), stored.get()));
      }
    }
    return Optional.empty();
  }

  boolean isPlain() {
    return new String(stored, StandardCharsets.ISO_8859_1).startsWith("{\"id\":\"bak-");
  }

  boolean opensWith(DataKey repositoryKey) {
    return new ObjectCipher(repositoryKey)
        .decrypt(key.substring(0, key.lastIndexOf('.')), ByteBuffer.wrap(stored.clone()));
  }
}
