package io.ashlar.node;

import com.google.common.hash.Hashing;
import io.ashlar.control.v1.HeartbeatReply;
import io.ashlar.control.v1.HeartbeatRequest;
import io.ashlar.model.FeatureLevel;
import io.ashlar.model.NodeId;
import io.ashlar.model.internal.Feature;
import io.ashlar.node.agent.HeartbeatListener;
import io.ashlar.node.disk.SmallFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

/**
 * Chooses the tag by which a node finds its loop devices. Nodes that share a kernel see each
 * other's, so the default is made unique. Invariant: the tag changes only while the node has no
 * FUSE device, and only once no older release can follow. Thread-safe.
 */
final class DeviceTag implements HeartbeatListener {
  static final String DEFAULT = "ashlar";

  private static final int CHARS_MAX = 16;
  private static final int HASH_CHARS = 8;
  private static final long FIRST_REPLY_SECONDS = 5;

  /** In the state directory. Each device has a mount point in one of them. */
  private static final List<String> MOUNT_DIRECTORIES = List.of("fuse", "open");

  private final String configured;
  private final NodeId node;
  private final Path stateDir;
  private final IntSupplier featureLevel;
  private final CountDownLatch replied = new CountDownLatch(1);
  private final boolean isNewNode;
  private volatile int initialLevel;
  private String chosen;

  DeviceTag(String configured, NodeId node, Path stateDir, IntSupplier featureLevel) {
    this.configured = configured;
    this.node = node;
    this.stateDir = stateDir;
    this.featureLevel = featureLevel;
    this.isNewNode = featureLevel.getAsInt() == FeatureLevel.FIRST;
  }

  /** Makes a tag of any node name. A text that is no name is left for the caller to refuse. */
  static String shortened(String tag) {
    if (!tag.matches("[A-Za-z0-9.-]+") || (tag.length() <= CHARS_MAX && !tag.contains("."))) {
      return tag;
    }
    String start = tag.substring(0, Math.min(tag.length(), CHARS_MAX - HASH_CHARS - 1));
    return start.replace('.', '-') + "-" + hash(tag);
  }

  private static String hash(String text) {
    return Hashing.sha256()
        .hashString(text, StandardCharsets.UTF_8)
        .toString()
        .substring(0, HASH_CHARS);
  }

  /** The same at every call. The first may wait for the feature level. */
  synchronized String get() throws IOException, InterruptedException {
    if (chosen == null) {
      chosen = configured.equals(DEFAULT) ? chooseDefault() : configured;
    }
    return chosen;
  }

  private String chooseDefault() throws IOException, InterruptedException {
    Path marker = stateDir.resolve("unique-tag");
    if (!Files.exists(marker)) {
      if (hasDevices()) {
        return DEFAULT;
      }
      int level = lowestLevelAhead();
      if (!Feature.NODE_DEVICE_TAG.enabledAt(level)) {
        return DEFAULT;
      }
      String random =
          Feature.RANDOM_DEVICE_TAG.enabledAt(level)
              ? DEFAULT + "-" + hash(UUID.randomUUID().toString())
              : "";
      SmallFile.replace(marker, random.getBytes(StandardCharsets.US_ASCII));
    }
    String stored = Files.readString(marker, StandardCharsets.ISO_8859_1);
    return stored.matches(DEFAULT + "-\\p{XDigit}{8}")
        ? stored
        : DEFAULT + "-" + hash(node.value());
  }

  /** Every release that can follow this one supports that level. */
  private int lowestLevelAhead() throws InterruptedException {
    if (!isNewNode) {
      return featureLevel.getAsInt();
    }
    // A new node learns both levels from its first heartbeat.
    var _ = replied.await(FIRST_REPLY_SECONDS, TimeUnit.SECONDS);
    return Math.max(featureLevel.getAsInt(), initialLevel);
  }

  private boolean hasDevices() throws IOException {
    for (String name : MOUNT_DIRECTORIES) {
      if (Files.isDirectory(stateDir.resolve(name))) {
        try (Stream<Path> mountPoints = Files.list(stateDir.resolve(name))) {
          if (mountPoints.findAny().isPresent()) {
            return true;
          }
        }
      }
    }
    return false;
  }

  /** Must follow the listener that raises the feature level. */
  @Override
  public Consumer<HeartbeatReply> sending(HeartbeatRequest.Builder request) {
    return reply -> {
      if (reply.getInitialFeatureLevel() > 0) {
        initialLevel = reply.getInitialFeatureLevel();
      }
      replied.countDown();
    };
  }
}
