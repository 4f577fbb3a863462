package io.ashlar.net;

import io.ashlar.model.VolumeId;

/** Decides which nodes may connect to this node's replicas. Thread-safe; never blocks. */
public interface ReplicaGate {
  /** Admits every node of the cluster. */
  ReplicaGate OPEN =
      new ReplicaGate() {
        @Override
        public boolean enter(Visit visit) {
          return true;
        }

        @Override
        public void leave(Visit visit) {}
      };

  /** One connection. The gate calls it on any thread. */
  interface Visit {
    VolumeId volume();

    /** The name in the certificate. */
    String peer();

    /** At most once, after {@link #enter} has returned false. */
    void admit();

    /** Instead of {@link #admit}, or at any later time. */
    void expel();
  }

  /** True if it is admitted at once. Otherwise the decision follows. */
  boolean enter(Visit visit);

  /** The connection has closed. */
  void leave(Visit visit);
}
