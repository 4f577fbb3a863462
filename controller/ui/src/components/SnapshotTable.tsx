import { ActionButton } from "../actions/ActionDialog";
import { CloneSnapshot, DeleteSnapshot } from "../actions/snapshots";
import type { Snapshot } from "../api/types";
import { bytes } from "../model/format";
import { sortBy } from "../model/listing";
import { displayName } from "../model/volumes";
import { Age } from "./Age";
import { type Column, Table } from "./Table";
import { VolumeLink } from "./VolumeCells";

export const sourceName = (snapshot: Snapshot) => displayName({ name: snapshot.volumeName, claim: snapshot.claim });

const created = (snapshot: Snapshot) => Date.parse(snapshot.created);

const COLUMNS: Column<Snapshot>[] = [
  { title: "Name", sort: ({ name }) => name, cell: ({ name }) => <span class="name">{name}</span> },
  {
    title: "Volume",
    class: "optional",
    sort: sourceName,
    cell: (snapshot) =>
      snapshot.volumeDeleted ? (
        <span class="muted">{sourceName(snapshot)} (deleted)</span>
      ) : (
        <VolumeLink id={snapshot.volume} name={snapshot.volumeName} claim={snapshot.claim} />
      ),
  },
  {
    title: "Volume size",
    class: "optional",
    sort: ({ sizeBytes }) => sizeBytes,
    cell: ({ sizeBytes }) => bytes(sizeBytes),
  },
  {
    title: "Deleting frees",
    class: "optional",
    sort: ({ reclaimableBytes = 0 }) => reclaimableBytes,
    cell: ({ reclaimableBytes }) => (reclaimableBytes === undefined ? "Unknown" : bytes(reclaimableBytes)),
  },
  { title: "Taken", sort: created, cell: (snapshot) => <Age time={snapshot.created} /> },
  {
    title: "Actions",
    class: "end",
    cell: (snapshot) => (
      <div class="row">
        <ActionButton opens={<CloneSnapshot snapshot={snapshot} />}>Clone</ActionButton>
        <ActionButton selfService kind="danger" opens={<DeleteSnapshot snapshot={snapshot} />}>
          Delete
        </ActionButton>
      </div>
    ),
  },
];

export function SnapshotTable({ snapshots }: { snapshots: Snapshot[] }) {
  return <Table items={sortBy(snapshots, created, true)} columns={COLUMNS} rowKey={({ id }) => id} />;
}
