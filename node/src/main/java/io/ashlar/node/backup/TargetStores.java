package io.ashlar.node.backup;

import com.google.protobuf.ByteString;
import io.ashlar.backup.DirectoryStore;
import io.ashlar.backup.ObjectStore;
import io.ashlar.backup.Repository;
import io.ashlar.codec.DataKey;
import io.ashlar.control.v1.TargetAccess;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/** Opens what a target's description names. */
final class TargetStores {
  private TargetStores() {}

  static ObjectStore open(TargetAccess target) {
    URI url = URI.create(target.getUrl());
    return switch (String.valueOf(url.getScheme())) {
      case "file" -> new DirectoryStore(Path.of(url));
      case "s3" -> S3Store.open(target);
      case "azure" -> AzureStore.open(target);
      default -> throw new IllegalArgumentException("unsupported target URL '" + url + "'");
    };
  }

  static Repository repository(ObjectStore store, TargetAccess target) {
    return Repository.open(store, key(target.getRepositoryKey()));
  }

  static Optional<DataKey> key(ByteString bytesOrEmpty) {
    return Optional.of(bytesOrEmpty)
        .filter(it -> !it.isEmpty())
        .map(it -> new DataKey(it.toByteArray()));
  }
}
