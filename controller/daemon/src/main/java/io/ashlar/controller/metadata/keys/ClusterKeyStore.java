package io.ashlar.controller.metadata.keys;

import java.util.Optional;

/** Where the cluster key is kept, in the form of a key file. Reads are consistent and block. */
public interface ClusterKeyStore {
  /** For messages. */
  String name();

  Optional<String> read();

  /** Stores the key atomically unless there is one. Returns the stored key. */
  String putIfAbsent(String key);
}
