package io.ashlar.model.internal;

/** What each cluster feature level enables. */
public enum Feature {
  /** A rewind that is rolling back, or a replacement that is switching, can be reversed. */
  OPERATION_REVERSAL(5),

  /** In-sync replicas are compared, and a volume's record keeps the result. */
  REPLICA_COMPARISON(6),

  /** Backup targets, backups and schedules. */
  BACKUPS(2),
  /** The cluster key wraps volume keys. */
  CLUSTER_KEY(2),
  /** Nodes keep copies of volume records, for recovery. */
  RECOVERY_CATALOG(2),
  /** A volume's record tracks the move of a replica. */
  REBALANCING(2),
  /** A recovered record can mark a rollback as in doubt. */
  RECOVERED_ROLLBACKS(2),
  /** Shared file system volumes. */
  SHARES(2),
  /** A volume's record holds its settings and the state of its claim. */
  VOLUME_SETTINGS(2),
  /** A rollback can be cancelled until it starts. */
  ROLLBACK_CANCELLATION(2),
  /** NBD and ublk devices, which the previous release cannot take over after a rollback. */
  DRIVER_FRONT_ENDS(2),
  /** A new cluster records the defaults that it was created with. */
  STORED_DEFAULTS(3),
  /** A new claim is restored from its backups. */
  RESTORE_FROM(3),
  /** A schedule's time zone may be an offset. */
  TIME_ZONE_OFFSETS(3),
  /** Demotion and promotion of volumes between clusters. */
  SWITCHOVERS(3),
  /** Revocation of nodes and rotation of the certificate authority. */
  REVOCATIONS(3),
  /** A deleted snapshot can remain as the base of incremental backups. */
  BOOKMARKS(3),
  /** Automatic expansion and parameter locks, which older controllers would ignore. */
  VOLUME_RULES(3),
  /** A backup's record says why it is corrupt. */
  DAMAGE_MARKS(3),
  /** A volume's record keeps a data loss until it is acknowledged. */
  LOSS_RECORDS(3),
  /** Rewinding a volume that is in use. */
  REWINDS(3),
  /** Deleted volumes can stay in the trash. */
  TRASH(3),
  /** Nodes persist the health history of their disks. */
  DISK_HISTORY(3),
  /** A node has one pool for each disk class. */
  DISK_CLASSES(3),
  /** A block volume can be attached on several nodes. */
  MULTI_ATTACHMENT(3),
  /** A node may access only the volumes that concern it. */
  VOLUME_ACCESS(3),
  /** Nodes mount restore points, to read files and for drills. */
  FILE_BROWSING(4),
  /** Commands run in pods before and after a snapshot. */
  HOOKS(4),
  /** A revocation records that its node has rejoined. */
  REJOIN_RECORDS(4),
  /** Long lists of snapshots are stored in a compact form. */
  PACKED_SNAPSHOTS(4),
  /** Encrypted targets, views of a target's past, and further kinds of object store. */
  TARGET_OPTIONS(4),
  /** A schedule's record tracks changes of its retention. */
  RETENTION_STATE(4),
  /** A restore can replace the volume of a claim. */
  REPLACEMENTS(4),
  /** Several volumes are rewound together. */
  GROUP_REWINDS(4),
  /** Rollbacks run as jobs of the data mover. */
  ROLLBACK_JOBS(4),
  /** Volumes and backups record their place in a claim's history. */
  LINEAGE(4),
  /** The controller admits work by each node's memory budget. */
  MEMORY_BUDGETS(4),
  /** A repository records which parts of a backup were checked. */
  BACKUP_CHECK_RECORDS(4),
  /** Backup indexes may describe extents. */
  BACKUP_EXTENTS(4),
  /** Volumes and backups keep the metadata of their claims. */
  CLAIM_METADATA(4),
  /** Clones share the blocks of their source. */
  LINKED_CLONES(4),
  /** Read policies. */
  READ_ROUTING(4),
  /** A coordinator probes its replicas. */
  REPLICA_PROBES(4),
  /** Resyncs and rollbacks find changed blocks with sweep messages. */
  SWEEPS(4),
  /** A backup's record lists the further targets that hold it. */
  BACKUP_COPIES(5),
  /** Rewinds and promotions are recorded in backup targets. */
  HISTORY_NOTES(5),
  /** A volume's lineage has the names of its claim's earlier volumes. */
  FORMER_NAMES(5),
  /** A standby follows its source's claim to another volume. */
  STANDBY_FOLLOWS_CLAIM(5),
  /** The cluster keeps receipts of the operations that resources request. */
  DECLARED_OPERATIONS(5),
  /** A running job of the data mover can get new credentials. */
  CREDENTIAL_RENEWAL(5),
  /** Azure targets can use the node daemons' workload identity. */
  AZURE_WORKLOAD_IDENTITY(5),
  /** Mirrors of applications, and the baseline of a failover. */
  MIRRORS(5),
  /** A manifest lists the members of its volume's mirror. */
  MIRROR_MEMBERS(6),
  /** Every promotion is noted in the target, with the backup that it began with. */
  TAKEOVER_NOTES(6),
  /** The cluster records which of its keys a user has saved. */
  KEY_COPIES(5),
  /** A node records the NBD devices that its kernel cannot identify. */
  NBD_DEVICE_RECORDS(5),
  /** A resync or a rollback asks where a replica stores blocks, and fetches them in that order. */
  DISK_ORDER(5),
  /** An interrupted backup or rollback records its progress, and resumes. */
  RESUMPTION(6),
  /** The metadata store keeps the last trusted time. */
  TRUSTED_TIME(6),
  /** A target's record says that it has refused a history note. */
  REFUSED_NOTES(6),
  /** Nodes probe the quality of their links, and the controller acts on their reports. */
  LINK_REPORTS(5),
  /** A node's record lists its disks, and another node can adopt them. */
  DISK_ADOPTION(5),
  /** The parameters bytes-per-inode and backup-exempt. */
  INODE_AND_BACKUP_PARAMETERS(6),
  /** The parameters member-group and stay-on-drain. */
  MEMBER_PARAMETERS(7),
  /** The parameter read-ahead. */
  READ_AHEAD_PARAMETER(8),
  /** Heartbeat replies say that a pool claim is new, and that the kubelet reports a shutdown. */
  PLATFORM_NOTICES(6),
  /** The default tag of a node's loop devices is derived from its name. */
  NODE_DEVICE_TAG(6),

  /** A node that chooses its default tag stores a random one, which differs between clusters. */
  RANDOM_DEVICE_TAG(7),
  /** Heartbeat replies carry the disks that a Node's annotation declares. */
  DECLARED_DISKS(5),
  /** Records and heartbeats carry the flushed version, and the ceilings of evicted replicas. */
  DURABILITY(6),
  /** A node's record keeps its absent and reverted disks, and its state directory has its name. */
  NODE_IDENTITY(6),

  /** Each foreground segment names the batch before it, and index pages are salted. */
  LOST_WRITE_DETECTION(6),

  /** A coordinator asks for credit from the reserve of a full pool. */
  POOL_RESERVE(7),

  /** Responses to writes and lease renewals say that other volumes use the replica's disk. */
  SHARING_NOTICES(7),

  /** A target keeps old tombstones in bundles, and frequent deletions share one sweep. */
  TOMBSTONE_BUNDLES(7),

  /** A volume's record holds the repair of its file system. */
  FILE_SYSTEM_REPAIRS(7),

  /** A schedule can use the cron spellings of Kubernetes, and name a volume by its claim. */
  SCHEDULE_SPELLINGS(7),

  /** Reserve epochs, and snapshot numbers beyond 23 bits. */
  WIDE_COUNTERS(7),

  /** Nodes report quarantined clones and working connections, and learn of an acknowledged loss. */
  CAUSE_REPORTS(8),
  /** A volume's record says when each replica left the in-sync set. */
  EVICTION_TIMES(8),
  /** Responses to writes and syncs say how long they waited for their turn on a shared disk. */
  QUEUE_TIMES(8),
  /** A request for the reserve of a full pool says that its device is not newly mounted. */
  RESUMED_ALLOWANCE(8),
  /** A graceful stop saves the marks of dead blocks in a free segment. */
  DEAD_BLOCK_HINTS(8),
  /** A whole disk is formatted with a GPT, and the store lies in its partition. */
  PARTITIONED_DISKS(9),
  /** A standby keeps its coordinator from one increment to the next. */
  RETAINED_COORDINATORS(7),

  /** A node's statistics say how busy its data loops are. */
  LOOP_TIMES(6),

  /** Coordinators tell replicas which flushes were acknowledged, and replicas store that. */
  FLUSH_NOTICES(7),

  /** Volumes and backups record the UID of their namespace, and the cluster its hand-overs. */
  NAMESPACE_OWNERS(9),

  /** The cluster keeps the keys of its repositories apart from the targets. */
  REPOSITORY_KEY_COPIES(9);

  private final int level;

  Feature(int level) {
    this.level = level;
  }

  /** The level that introduced the feature. */
  public int level() {
    return level;
  }

  public boolean enabledAt(int clusterLevel) {
    return clusterLevel >= level;
  }
}
