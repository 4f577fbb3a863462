/**
 * The replication protocol, as two deterministic state machines: {@link
 * io.ashlar.protocol.CoordinatorMachine} and {@link io.ashlar.protocol.ReplicaMachine}. They own no
 * clock, socket or thread. They run on the data loop and act through effects interfaces, which
 * production and the simulator both implement.
 *
 * <p>The subpackages are internal. Each may use only those after it: {@code membership}, {@code
 * resync}, {@code snapshot}, {@code io}, {@code state}, {@code peer}. {@code replica} is
 * independent of them. Comments cite invariants by number (I3); docs/internals/invariants.md
 * defines them.
 */
package io.ashlar.protocol;
