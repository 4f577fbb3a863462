import type { Backup } from "../api/types";
import { capitalize } from "./format";
import type { Condition } from "./tone";
import type { Named } from "./volumes";

export const backupSource = ({ volumeName, namespace, claim }: Backup): Named => ({
  name: volumeName,
  claim: claim ? { namespace, name: claim } : undefined,
});

const VERIFICATION: Record<Backup["verification"], Condition> = {
  none: { label: "Ready", tone: "ok" },
  running: { label: "Verifying", tone: "busy" },
  passed: { label: "Verified", tone: "ok" },
  damaged: { label: "Damaged", tone: "critical" },
  failed: { label: "Cannot verify", tone: "warning" },
};

export function backupCondition({ state, stalled, verification }: Backup): Condition {
  if (state === "ready") return VERIFICATION[verification];
  if (state === "failed") return { label: "Failed", tone: "critical" };
  return stalled ? { label: "Stalled", tone: "warning" } : { label: capitalize(state), tone: "busy" };
}

export function drillCondition({ drill }: Backup): Condition {
  if (drill === "passed") return { label: "Passed", tone: "ok" };
  return drill === "failed" ? { label: "Failed", tone: "critical" } : { label: "Running", tone: "busy" };
}
