package io.ashlar.model;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The table of volume parameters. It drives validation, CLI help and the reference page. */
public enum VolumeParameter {
  COMPRESSION(
      Support.MUTABLE, ParameterType.CODEC, "none", "Compresses new writes; true means lz4."),
  ENCRYPTION(
      Support.IMMUTABLE,
      ParameterType.FLAG,
      "false",
      "Encrypts data before it leaves the attached node."),
  FAILURE_MODE(
      Support.MUTABLE,
      ParameterType.MODE,
      "soft",
      "In-sync copies that writes need: all but one (soft), all (hard), one (alwayson), or N + 1."),
  NOCOMPRESS(
      Support.MUTABLE,
      ParameterType.FLAG,
      "",
      "Sets compression: true means none, false means lz4."),
  REPLICAS(
      Support.MUTABLE,
      ParameterType.REPLICAS,
      "auto",
      "Copies besides the first. auto is 2 if three nodes are eligible when the volume is created,"
          + " and otherwise 1."),
  FAILURE_TOLERANCE(
      Support.MUTABLE,
      ParameterType.COUNT,
      "",
      "Copies that may fail: turns failure-mode soft into the number replicas - N."),
  TOPOLOGY_AWARE(
      Support.MUTABLE, ParameterType.FLAG, "true", "Spreads replicas over failure domains."),
  TOPOLOGY_KEY(
      Support.MUTABLE,
      ParameterType.LABEL_KEY,
      "topology.kubernetes.io/zone",
      "The node label that names the failure domain."),
  FIXED_TOPOLOGY(
      Support.MUTABLE,
      ParameterType.FLAG,
      "false",
      "Keeps replicas within the allowedTopologies of the StorageClass."),
  NODE_SELECTOR(
      Support.MUTABLE,
      ParameterType.SELECTOR,
      "",
      "Keeps replicas on matching nodes; empty for any node."),
  AUTOMATIC_DATA_LOCALITY(
      Support.MUTABLE,
      ParameterType.FLAG,
      "false",
      "Moves a replica to the node where the volume is attached."),
  HINT_PRIMARY(
      Support.IMMUTABLE,
      ParameterType.NODE,
      "",
      "Places the first replica on this node if possible."),
  SECTOR_SIZE(
      Support.IMMUTABLE,
      ParameterType.SECTOR,
      "4096",
      "Logical sector size in bytes. A clone or restore defaults to that of its source."),
  IOPS_LIMIT(
      Support.MUTABLE, ParameterType.IOPS, "0", "Requests per second, reads and writes together."),
  IOPS_READ_LIMIT(Support.MUTABLE, ParameterType.IOPS, "0", "Requests per second, reads only."),
  IOPS_WRITE_LIMIT(Support.MUTABLE, ParameterType.IOPS, "0", "Requests per second, writes only."),
  BANDWIDTH_LIMIT(
      Support.MUTABLE,
      ParameterType.BANDWIDTH,
      "0",
      "Bytes per second, reads and writes together."),
  BANDWIDTH_READ_LIMIT(
      Support.MUTABLE, ParameterType.BANDWIDTH, "0", "Bytes per second, reads only."),
  BANDWIDTH_WRITE_LIMIT(
      Support.MUTABLE, ParameterType.BANDWIDTH, "0", "Bytes per second, writes only."),
  NFS_SQUASH(
      Support.IMMUTABLE,
      ParameterType.SQUASH,
      "none",
      "Which users of a shared volume are mapped to user and group 65534."),
  RESTORE_FROM(
      Support.IMMUTABLE,
      ParameterType.TARGET,
      "none",
      "Gives a new claim the newest data of its namespace and name, from this target or the"
          + " trash."),
  RESTORE_POINT(
      Support.IMMUTABLE,
      ParameterType.RESTORE_POINT,
      "newest",
      "Chooses what restore-from restores, when the claim's history has forked."),
  CLONE_MODE(
      Support.MUTABLE,
      ParameterType.CLONE_MODE,
      "full",
      "Whether a new clone copies its source or shares its blocks. A change to full flattens it"
          + " online."),
  KEEP_DELETED(
      Support.MUTABLE,
      ParameterType.DURATION,
      "",
      "Keeps the volume in the trash for this long after its deletion. Overrides the cluster's"
          + " setting."),
  AUTO_EXPAND(
      Support.MUTABLE,
      ParameterType.THRESHOLD,
      "false",
      "Raises the claim's request when its file system is this full; true means 80."),
  AUTO_EXPAND_STEP(
      Support.MUTABLE, ParameterType.STEP, "25%", "By how much auto-expand raises the request."),
  AUTO_EXPAND_MAX(
      Support.MUTABLE, ParameterType.SIZE, "0", "The largest request that auto-expand makes."),
  LOCKED(
      Support.MUTABLE,
      ParameterType.KEYS,
      "none",
      "Parameters that labels and VolumeAttributesClasses cannot change. Set only by a StorageClass"
          + " or an administrator."),
  DISK_CLASS(
      Support.MUTABLE,
      ParameterType.DISK_CLASS,
      DiskClass.DEFAULT,
      "Keeps replicas on disks of this class. A change moves them online."),
  READ_POLICY(
      Support.MUTABLE,
      ParameterType.READ_POLICY,
      "zone",
      "Which other replicas serve reads once the nearest is saturated: those in the client's zone,"
          + " any, or none (nearest)."),
  BYTES_PER_INODE(
      Support.IMMUTABLE,
      ParameterType.INODE_RATIO,
      "",
      "Gives a new ext4 file system one inode for this many bytes. Lower it for many small files."),
  BACKUP_EXEMPT(
      Support.MUTABLE,
      ParameterType.FLAG,
      "false",
      "The production checklist asks for no backup or drill of the volume, as for a cache."),
  MEMBER_GROUP(
      Support.MUTABLE,
      ParameterType.GROUP,
      "",
      "Keeps the single replicas of a namespace's volumes with this value apart; none opts out. By"
          + " default, an operator's labels or the claims' names define the groups."),
  STAY_ON_DRAIN(
      Support.MUTABLE,
      ParameterType.FLAG,
      "false",
      "A Kubernetes drain leaves a single replica on its node. It is lost if that machine is"
          + " deleted."),
  READ_AHEAD(
      Support.MUTABLE,
      ParameterType.READ_AHEAD,
      "1Mi",
      "How much the kernel reads ahead of a buffered read, and around a fault in a mapped file. A"
          + " change applies when the volume is next mounted."),
  WRITE_THROUGH(
      Support.MUTABLE,
      ParameterType.AUTO_FLAG,
      "auto",
      "Makes each write durable at once, so that a flush needs no round trip. With auto, a volume"
          + " does that while it is faster. Flushed data is safe with any value."),
  NOCACHE(Support.IGNORED, ParameterType.TEXT, "", "There is no per-volume read cache."),
  SPOT_INSTANCES(
      Support.IGNORED, ParameterType.TEXT, "", "Use node-selector to avoid spot instances."),
  FENCED(Support.IGNORED, ParameterType.TEXT, "", "This label belongs on the pod."),
  POOL(Support.IGNORED, ParameterType.TEXT, "", "Use disk-class or node-selector."),
  DESCRIPTION(Support.IGNORED, ParameterType.TEXT, "", "Only StorageOS 1 used it."),
  ADMIN_SECRET_NAME(Support.IGNORED, ParameterType.TEXT, "", "Only StorageOS 1 used it."),
  ADMIN_SECRET_NAMESPACE(Support.IGNORED, ParameterType.TEXT, "", "Only StorageOS 1 used it."),

  THROTTLE(Support.IGNORED, ParameterType.TEXT, "", "Use iops-limit or bandwidth-limit."),

  DISK_SELECTOR(
      Support.MUTABLE,
      ParameterType.DISK_SELECTOR,
      "",
      "Sets disk-class. A list of nodes or paths is refused."),
  DURABILITY(Support.REFUSED, ParameterType.TEXT, "", "Writes are durable once flushed.");

  public static final String PREFIX = "ashlar.io/";

  /** The value that leaves the choice to Ashlar. */
  public static final String AUTO = "auto";

  /** Ondat's prefix, accepted wherever {@link #PREFIX} is. */
  public static final String ONDAT_PREFIX = "storageos.com/";

  /** What setting a parameter does. */
  public enum Support {
    /** Can be changed while the volume is in use. */
    MUTABLE,
    /** Can be set at creation only. */
    IMMUTABLE,
    /** Has no effect, and is accepted with a warning. */
    IGNORED,
    /** Not implemented, and unsafe to ignore. */
    REFUSED
  }

  private final String key = PREFIX + text();
  private final Support support;
  private final ParameterType type;
  private final String defaultValue;
  private final String description;

  VolumeParameter(Support support, ParameterType type, String defaultValue, String description) {
    this.support = support;
    this.type = type;
    this.defaultValue = defaultValue;
    this.description = description;
  }

  /** The name without a prefix. */
  public String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public String key() {
    return key;
  }

  public Support support() {
    return support;
  }

  public ParameterType type() {
    return type;
  }

  /** Empty if there is none. */
  public String defaultValue() {
    return defaultValue;
  }

  public String description() {
    return description;
  }

  /** Its value among normalised parameters, or the default. */
  public String in(Map<String, String> values) {
    return values.getOrDefault(key, defaultValue);
  }

  public boolean isTrueIn(Map<String, String> values) {
    return Boolean.parseBoolean(in(values));
  }

  /** Its name, then Ondat's if that differs by more than case and separators. */
  public List<String> names() {
    return switch (this) {
      case HINT_PRIMARY -> List.of(text(), "hint.master");
      case FIXED_TOPOLOGY -> List.of(text(), "fixed-topologies");
      default -> List.of(text());
    };
  }

  /** In the order of the table. */
  public static List<VolumeParameter> with(Support... supports) {
    return Stream.of(values()).filter(it -> List.of(supports).contains(it.support)).toList();
  }

  public static boolean hasPrefix(String key) {
    return key.startsWith(PREFIX) || key.startsWith(ONDAT_PREFIX);
  }

  /** Case and separators do not matter. Only the keys of StorageOS 1 classes need no prefix. */
  public static Optional<VolumeParameter> find(String key) {
    String name = folded(hasPrefix(key) ? withoutPrefix(key) : key);
    Stream<VolumeParameter> candidates =
        hasPrefix(key)
            ? Stream.of(values())
            : Stream.of(POOL, DESCRIPTION, ADMIN_SECRET_NAME, ADMIN_SECRET_NAMESPACE);
    return candidates
        .filter(it -> it.names().stream().map(VolumeParameter::folded).anyMatch(name::equals))
        .findFirst();
  }

  /** The accepted parameter with the smallest edit distance to a misspelt key. */
  public static VolumeParameter nearest(String key) {
    String name = folded(withoutPrefix(key));
    return Collections.min(
        with(Support.MUTABLE, Support.IMMUTABLE, Support.IGNORED),
        Comparator.comparingInt(it -> editDistance(name, folded(it.text()))));
  }

  private static String withoutPrefix(String key) {
    return key.substring(key.indexOf('/') + 1);
  }

  private static String folded(String name) {
    return name.toLowerCase(Locale.ROOT).replace("-", "").replace("_", "").replace(".", "");
  }

  private static int editDistance(String from, String to) {
    int[] row = IntStream.rangeClosed(0, to.length()).toArray();
    for (int i = 0; i < from.length(); i++) {
      int[] above = row.clone();
      row[0] = i + 1;
      for (int j = 0; j < to.length(); j++) {
        int substitution = above[j] + (from.charAt(i) == to.charAt(j) ? 0 : 1);
        row[j + 1] = Math.min(substitution, 1 + Math.min(row[j], above[j + 1]));
      }
    }
    return row[to.length()];
  }
}
