import type { IoSample, Node, Volume } from "../api/types";

export const GIB = 2 ** 30;

export const pool = (freeBytes: number, totalBytes = 100 * GIB) => [
  { name: "default", totalBytes, freeBytes, failed: false },
];

export function node(name: string, changes: Partial<Node> = {}): Node {
  return {
    name,
    reachable: true,
    scheduling: "active",
    version: "0.2.0",
    copies: 0,
    provisionedBytes: 0,
    attached: 0,
    maxVolumes: 0,
    pools: pool(50 * GIB),
    topology: {},
    agentAddress: "192.0.2.1:7433",
    replicationAddress: "192.0.2.1:7434",
    ...changes,
  };
}

/** A healthy volume with the soft failure mode and a replica on each node. */
export function volume(name: string, nodes: string[], changes: Partial<Volume> = {}): Volume {
  return {
    id: `vol-${name}`,
    name,
    revision: "1",
    state: "Healthy",
    message: "all replicas are in sync",
    sizeBytes: 10 * GIB,
    storedBytes: GIB,
    fileSystem: "ext4",
    replicas: nodes.length - 1,
    failureMode: "soft",
    copiesToWrite: Math.max(1, nodes.length - 1),
    compression: "none",
    parameters: {},
    labels: {},
    faults: [],
    copies: nodes.map((each) => ({ node: each, state: "in-sync", reachable: true })),
    ...changes,
  };
}

/** Counters after so many 4 KiB writes of 1 ms each. */
export function sample(id: string, seconds: number, writes: number, changes: Partial<IoSample> = {}): IoSample {
  const idle = { ops: 0, bytes: 0, nanos: 0 };
  return {
    id,
    name: id,
    node: "a",
    sampledNanos: seconds * 1e9,
    errors: 0,
    read: idle,
    flush: idle,
    write: { ops: writes, bytes: writes * 4096, nanos: writes * 1e6 },
    ...changes,
  };
}
