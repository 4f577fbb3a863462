import type { Volume } from "../api/types";
import { sortBy } from "./listing";
import { copiesWanted, nodesInSync, nodesOf } from "./volumes";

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
      const survivors = nodesInSync(volume.copies.filter((copy) => !failed.has(copy.node)));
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
