import type { Node, Volume } from "../api/types";
import { sortBy } from "./listing";
import { acceptsReplicas, spaceOf } from "./nodes";
import { copiesWanted, isAvailable, nodesOf } from "./volumes";

/** Worst first. `intact` volumes lose only their attachment or a surplus replica. */
export const OUTCOMES = ["offline", "blocked", "degraded", "intact"] as const;
export type Outcome = (typeof OUTCOMES)[number];

export interface Impact {
  volume: Volume;
  outcome: Outcome;
  /** In-sync replicas that remain reachable. */
  survivors: number;
  losesAttachment: boolean;
}

/** The volumes that a failure of these nodes touches, on top of the failures that exist now. Worst first. */
export function impactOf(volumes: Volume[], failed: ReadonlySet<string>): Impact[] {
  const impacts = volumes
    .filter((volume) => volume.state !== "Creating" && volume.state !== "Deleting")
    .filter((volume) => nodesOf(volume).some((node) => failed.has(node)))
    .map((volume) => {
      const survivors = volume.copies.filter((copy) => isAvailable(copy) && !failed.has(copy.node)).length;
      return {
        volume,
        survivors,
        outcome: outcomeOf(volume, survivors),
        losesAttachment: volume.node !== undefined && failed.has(volume.node),
      };
    });
  return sortBy(impacts, (impact) => OUTCOMES.indexOf(impact.outcome));
}

function outcomeOf(volume: Volume, survivors: number): Outcome {
  if (survivors === 0) return "offline";
  // A deleted volume remains only for its snapshots, and takes no writes.
  if (volume.state !== "Deleted" && survivors < (volume.copiesToWrite ?? copiesWanted(volume))) return "blocked";
  return survivors < copiesWanted(volume) ? "degraded" : "intact";
}

export const stops = (impact: Impact) => impact.outcome === "offline" || impact.outcome === "blocked";

export interface Rebuild {
  bytes: number;
  /** IDs of the volumes for whose replacement replicas there are too few nodes with space. */
  unplaced: Set<string>;
}

/**
 * Estimates the rebuild if the nodes never return: each missing replica goes to the emptiest node that has none.
 * Placement rules and the provisioning limit are ignored, so the estimate is optimistic.
 */
export function estimateRebuild(impacts: Impact[], nodes: Node[], failed: ReadonlySet<string>): Rebuild {
  const targets = nodes
    .filter((node) => acceptsReplicas(node) && !failed.has(node.name))
    .map((node) => ({ name: node.name, free: spaceOf([node]).freeBytes }));
  const rebuild: Rebuild = { bytes: 0, unplaced: new Set() };
  for (const { volume } of impacts.filter((impact) => impact.survivors > 0)) {
    const kept = volume.copies.filter(
      (copy) => copy.reachable !== false && copy.state !== "failed" && !failed.has(copy.node),
    );
    const missing = Math.max(0, copiesWanted(volume) - kept.length);
    const size = (volume.storedBytes ?? volume.sizeBytes) + (volume.snapshotBytes ?? 0);
    const eligible = targets.filter(({ name, free }) => free > size && !kept.some((copy) => copy.node === name));
    for (const target of sortBy(eligible, ({ free }) => -free).slice(0, missing)) {
      target.free -= size;
      rebuild.bytes += size;
    }
    if (eligible.length < missing) rebuild.unplaced.add(volume.id);
  }
  return rebuild;
}
