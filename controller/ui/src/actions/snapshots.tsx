import { change, path, requireUnused } from "../api/client";
import type { Schemas, Snapshot, Volume } from "../api/types";
import { displayName, suggestName, timestamp } from "../model/volumes";
import { ActionDialog } from "./ActionDialog";
import { NameField } from "./NameField";
import { Clone } from "./volumes";

export function TakeSnapshot({ volume }: { volume: Volume }) {
  const run = async (field: (name: string) => string) => {
    const snapshot: Schemas["NewSnapshot"] = { name: field("name"), volume: volume.id };
    await requireUnused("/snapshots", snapshot.name);
    await change("POST", "/snapshots", snapshot);
    return `Took snapshot ${snapshot.name}`;
  };
  return (
    <ActionDialog title={`Snapshot of ${displayName(volume)}`} verb="Take snapshot" selfService run={run}>
      <p>A snapshot is crash-consistent and is stored with the volume's replicas. It is not a backup.</p>
      <NameField suggestion={suggestName(volume, timestamp(new Date()))} />
    </ActionDialog>
  );
}

export function CloneSnapshot({ snapshot }: { snapshot: Snapshot }) {
  return <Clone source={{ name: snapshot.name }} from={{ fromSnapshot: snapshot.id }} />;
}

export function DeleteSnapshot({ snapshot }: { snapshot: Snapshot }) {
  const run = async () => {
    await change("DELETE", path`/snapshots/${snapshot.id}`);
    return `Deleted snapshot ${snapshot.name}`;
  };
  return (
    <ActionDialog title={`Delete ${snapshot.name}`} verb="Delete snapshot" selfService destructive run={run}>
      <p>This cannot be undone. Its clones are not affected. If a VolumeSnapshot refers to it, delete that instead.</p>
    </ActionDialog>
  );
}
