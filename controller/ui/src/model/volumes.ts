import type { Replica, Schemas, Volume } from "../api/types";
import { bytes, capitalize, count } from "./format";
import { sortBy } from "./listing";
import type { Condition } from "./tone";

/** Most urgent first. */
const STATES: Record<Volume["state"], Condition> = {
  DataLost: { label: "Data lost", tone: "critical" },
  ReplicasDiffer: { label: "Replicas differ", tone: "critical" },
  Quarantined: { label: "Quarantined", tone: "critical" },
  Blocked: { label: "Blocked", tone: "critical" },
  OutOfSpace: { label: "Out of space", tone: "critical" },
  Stalled: { label: "Stalled", tone: "critical" },
  Degraded: { label: "Degraded", tone: "warning" },
  CorruptBlocks: { label: "Corrupt blocks", tone: "warning" },
  Unverified: { label: "Unverified", tone: "warning" },
  Fencing: { label: "Fencing", tone: "warning" },
  Incomplete: { label: "Incomplete", tone: "warning" },
  Creating: { label: "Creating", tone: "busy" },
  Deleting: { label: "Deleting", tone: "busy" },
  Healthy: { label: "Healthy", tone: "ok" },
  Deleted: { label: "Deleted", tone: "neutral" },
};
const STATE_ORDER = Object.keys(STATES);

/** During an upgrade, a newer controller may report a state that this page does not know. */
export const volumeCondition = (state: string): Condition =>
  STATES[state as Volume["state"]] ?? { label: state, tone: "neutral" };
export const stateRank = (state: string) => STATE_ORDER.indexOf(state);

export type Named = Pick<Volume, "name" | "claim">;

export const displayName = ({ name, claim }: Named) => (claim ? `${claim.namespace}/${claim.name}` : name);
export const byUrgency = (volumes: Volume[]) =>
  sortBy(sortBy(volumes, displayName), (volume) => stateRank(volume.state));
export const isAvailable = (replica: Replica) => replica.state === "in-sync" && replica.reachable !== false;

/** The nodes with an outdated replica to continue from, if no in-sync one is reachable. */
export const salvageNodes = ({ copies }: Volume) =>
  copies.some(isAvailable)
    ? []
    : copies.filter((copy) => copy.state === "outdated" && copy.reachable !== false).map((copy) => copy.node);

/** A node has two replicas while one changes its disk class, which is no redundancy. */
export const nodesInSync = (replicas: Replica[]) => new Set(replicas.filter(isAvailable).map((copy) => copy.node)).size;
export const replicaKey = (replica: Replica) => `${replica.node}/${replica.diskClass}`;
export const DEFAULT_CLASS = "default";
export const diskClassOf = (volume: Volume) => volume.settings?.["ashlar.io/disk-class"] ?? DEFAULT_CLASS;

/** The parameter `replicas` counts copies besides the first. */
export const copiesWanted = (volume: Volume) => volume.replicas + 1;
export const nodesOf = (volume: Volume) => [volume.node ?? [], volume.copies.map((copy) => copy.node)].flat();

export function replicaCondition(replica: Replica): Condition {
  if (replica.reachable === false) return { label: "Unreachable", tone: "critical" };
  if (replica.state === "in-sync") return { label: replica.leaving ? "In sync, leaving" : "In sync", tone: "ok" };
  if (replica.state === "syncing") return { label: "Resyncing", tone: "busy" };
  return { label: capitalize(replica.state), tone: replica.state === "failed" ? "critical" : "warning" };
}

export const NAME_PATTERN = "[A-Za-z0-9][\\-A-Za-z0-9_.]{0,127}";

/** A valid name for something that is derived from a volume or snapshot, whose own name may be any text. */
export function suggestName(source: Named, suffix: string): string {
  const words = (source.claim?.name ?? source.name).slice(0, 80).match(/[A-Za-z0-9]+/g) ?? [];
  return [...words, suffix].join("-");
}

export const timestamp = (now: Date) => now.toISOString().slice(0, 19).replace(/[-:]/g, "").replace("T", "-");

/** How full a mounted file system is, as labels and values. */
export function fileSystemFacts(use?: Schemas["FileSystemUse"]): [string, string][] {
  if (!use) return [];
  return [
    ["Files", `${bytes(use.usedBytes)} of ${bytes(use.usedBytes + use.availableBytes)}`],
    ["Inodes", `${count(use.usedInodes)} of ${count(use.usedInodes + use.freeInodes)}`],
  ];
}
