package io.ashlar.node.backup;

import static java.util.Objects.requireNonNullElse;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ObjectVersion;

/**
 * A versioned bucket as it was at a time. Object Lock keeps versions, but lets delete markers and
 * newer versions hide them.
 */
record S3History(S3Client s3, String bucket, Instant time) {
  /**
   * @param version empty for a delete marker
   */
  private record Change(Instant at, Optional<ObjectVersion> version) {}

  Optional<String> versionOf(String key) {
    Map<String, String> versions = new HashMap<>();
    list(key, it -> versions.put(it.key(), requireNonNullElse(it.versionId(), "null")));
    return Optional.ofNullable(versions.get(key));
  }

  void list(String prefix, Consumer<ObjectVersion> visitor) {
    TreeMap<String, Change> latest = new TreeMap<>();
    for (var page : s3.listObjectVersionsPaginator(it -> it.bucket(bucket).prefix(prefix))) {
      page.versions()
          .forEach(it -> note(latest, it.key(), new Change(it.lastModified(), Optional.of(it))));
      page.deleteMarkers()
          .forEach(it -> note(latest, it.key(), new Change(it.lastModified(), Optional.empty())));
      // The last key's versions may continue on the next page.
      while (latest.size() > 1) {
        latest.pollFirstEntry().getValue().version.ifPresent(visitor);
      }
    }
    latest.values().forEach(it -> it.version.ifPresent(visitor));
  }

  private void note(Map<String, Change> latest, String key, Change change) {
    if (!change.at.isAfter(time)) {
      latest.merge(key, change, (known, next) -> next.at.isAfter(known.at) ? next : known);
    }
  }
}
