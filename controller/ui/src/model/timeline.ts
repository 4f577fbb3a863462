import type { Backup, Schemas, Snapshot } from "../api/types";
import { sortBy } from "./listing";

export type Point = Schemas["RestorePoint"];

export type Moment = { key: string; time: string; point?: Point } & (
  | { kind: "snapshot"; snapshot: Snapshot }
  | { kind: "backup" | "drill"; backup: Backup }
  | { kind: "earlier"; point: Point }
);

/** A volume's snapshots, backups and drills, with the points of its claim's other volumes, newest first. */
export function timeline(volume: string, snapshots: Snapshot[], backups: Backup[], points: Point[]): Moment[] {
  const byId = new Map(points.map((point) => [point.id, point]));
  const moments: Moment[] = snapshots.map((snapshot) => ({
    kind: "snapshot",
    key: snapshot.id,
    time: snapshot.created,
    point: byId.get(snapshot.id),
    snapshot,
  }));
  for (const backup of backups.filter(({ id, volumeId }) => volumeId === volume || byId.has(id))) {
    const key = `${backup.target}/${backup.id}`;
    moments.push({ kind: "backup", key, time: backup.createdAt, backup, point: byId.get(backup.id) });
    if (backup.drillAt) moments.push({ kind: "drill", key: `${key}/drill`, time: backup.drillAt, backup });
  }
  for (const point of points) {
    if (point.volume !== volume && point.kind !== "backup" && point.time) {
      moments.push({ kind: "earlier", key: point.id, time: point.time, point });
    }
  }
  return sortBy(moments, ({ time }) => Date.parse(time), true);
}
