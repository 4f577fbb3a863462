package io.ashlar.controller.metadata.etcd;

import io.ashlar.controller.metadata.ClusterStore.Collection;
import io.ashlar.controller.metadata.ClusterStore.Entry;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * Where things are in etcd. Pure.
 *
 * <pre>
 * /ashlar/volumes/KEY   a record, as its JSON text; likewise the other collections
 * /ashlar/leader        name of the leading controller, under its lease
 * </pre>
 */
final class Keyspace {
  private static final String ROOT = "/ashlar/";

  static final ByteSequence LEADER = bytes(ROOT + "leader");

  private Keyspace() {}

  static ByteSequence bytes(String text) {
    return ByteSequence.from(text, StandardCharsets.UTF_8);
  }

  static ByteSequence all(Collection collection) {
    return bytes(ROOT + collection.name().toLowerCase(Locale.ROOT) + "/");
  }

  static ByteSequence of(Collection collection, String key) {
    return all(collection).concat(bytes(key));
  }

  /** The key of a record within its collection. */
  static String key(ByteSequence place) {
    String path = place.toString(StandardCharsets.UTF_8);
    return path.substring(path.lastIndexOf('/') + 1);
  }

  static Entry entry(KeyValue found) {
    return new Entry(
        key(found.getKey()),
        found.getValue().toString(StandardCharsets.UTF_8),
        found.getModRevision());
  }
}
