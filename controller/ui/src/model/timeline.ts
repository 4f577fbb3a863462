import type { Backup, Snapshot } from "../api/types";
import { sortBy } from "./listing";

export type Moment = { key: string; time: string } & (
  | { kind: "snapshot"; snapshot: Snapshot }
  | { kind: "backup" | "drill"; backup: Backup }
);

/** A volume's snapshots, backups and drills, newest first. */
export function timeline(volume: string, snapshots: Snapshot[], backups: Backup[]): Moment[] {
  const moments: Moment[] = snapshots.map((snapshot) => ({
    kind: "snapshot",
    key: snapshot.id,
    time: snapshot.created,
    snapshot,
  }));
  for (const backup of backups.filter(({ volumeId }) => volumeId === volume)) {
    const key = `${backup.target}/${backup.id}`;
    moments.push({ kind: "backup", key, time: backup.createdAt, backup });
    if (backup.drillAt) moments.push({ kind: "drill", key: `${key}/drill`, time: backup.drillAt, backup });
  }
  return sortBy(moments, ({ time }) => Date.parse(time), true);
}
