package io.ashlar.controller.platform.access;

import java.util.Set;

/** What a user may do with the claims of each namespace. Thread-safe; may block. */
public interface ClaimRights {
  ClaimRights NONE = new Fixed(Set.of());

  /** Lets the user see the namespace's volumes, snapshots and backups. */
  boolean mayView(String namespace);

  /** Lets the user also snapshot, rewind and restore them. */
  boolean mayChange(String namespace);

  /** Lets the user also read their files, as a pod with a restored claim could. */
  boolean mayReadData(String namespace);

  /** All rights, in these namespaces. */
  record Fixed(Set<String> namespaces) implements ClaimRights {
    @Override
    public boolean mayView(String namespace) {
      return namespaces.contains(namespace);
    }

    @Override
    public boolean mayReadData(String namespace) {
      return namespaces.contains(namespace);
    }

    @Override
    public boolean mayChange(String namespace) {
      return namespaces.contains(namespace);
    }
  }
}
