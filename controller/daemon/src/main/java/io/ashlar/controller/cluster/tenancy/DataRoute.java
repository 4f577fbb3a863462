package io.ashlar.controller.cluster.tenancy;

/** Every way in which existing data reaches another claim, or a user. */
public enum DataRoute {
  /** A claim's data source: a claim, a snapshot or a backup. Kubernetes authorizes the user. */
  CLONE("a clone", Reach.NAMESPACE),
  /** Kubernetes authorizes the user, and only the claim's own history is searched. */
  RESTORE_FROM("restore-from", Reach.NAMESPACE),
  COPY("a copy", Reach.NAMESPACE),
  BRANCH("a branch", Reach.ANYWHERE),
  RESTORE("a restore", Reach.NAMESPACE),
  REPLACE("a replacement", Reach.NAMESPACE),
  TRASH("a restore from the trash", Reach.NAMESPACE),
  STANDBY("a standby", Reach.NONE),
  EXPORT("an export", Reach.NONE),
  FILES("reading files", Reach.ANYWHERE);

  /** Where a tenant may take data on a route. */
  enum Reach {
    NONE,
    NAMESPACE,
    ANYWHERE
  }

  final String text;
  final Reach reach;

  DataRoute(String text, Reach reach) {
    this.text = text;
    this.reach = reach;
  }
}
