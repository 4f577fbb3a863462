package io.ashlar.sanity.checks;

/** The parts of the product that a check can cover. {@link FeatureMap} has their packages. */
public enum ProductFeature {
  REPLICATION("The protocol, links, resyncs and rebuilds"),
  STORE("The log-structured store of one disk"),
  DISKS("Pools, and finding, adding and draining disks"),
  NODE_IDENTITY("Reverted, reinstalled and adopted nodes, and pool claims"),
  COMPARISON("Comparing and repairing replicas"),
  ENCRYPTION("Compression, encryption and keys"),
  NODE_DAEMON("The daemon's start, loops and system calls"),
  FRONT_ENDS("FUSE, NBD and ublk devices"),
  MOUNTS("Attachments and CSI Node"),
  ISCSI("The iSCSI target"),
  SHARES("Shared volumes"),
  MULTI_ATTACH("Block volumes on several nodes"),
  VOLUMES("Provisioning, parameters, expansion and volume records"),
  PLACEMENT("Placement, drains and rebalancing"),
  SPACE("Admission by free space"),
  FAILOVER("Fencing, and moving pods"),
  SNAPSHOTS("Snapshots and rollbacks"),
  CLONES("Clones and branches"),
  UNDO("The trash, rewinds, replacements and operations"),
  BACKUPS("Repositories, targets and the data mover"),
  SCHEDULES("Schedules, hooks, retention and drills"),
  RESTORES("Restores, and the history of claims"),
  MIRRORS("Standbys, switchovers and mirrors"),
  MIGRATION("Importing images and migrating claims"),
  RECOVERY("Recovery from lost or restored metadata"),
  CONTROL_PLANE("The controller's start, metadata stores and node directory"),
  HEALTH("Health, findings and diagnosis"),
  NETWORK("Link probes and the storage network"),
  ACCESS("Certificates, roles and tenancy"),
  METRICS("Metrics and the event log"),
  API("The JSON API, the CLI and their servers"),
  BENCH("The built-in benchmark"),
  KUBERNETES_INTEGRATION("The Kubernetes adapters and declared resources"),
  UPGRADES("Feature levels, and the encoding of records");

  final String summary;

  ProductFeature(String summary) {
    this.summary = summary;
  }
}
