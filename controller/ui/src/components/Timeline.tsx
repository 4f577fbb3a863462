import { ActionButton } from "../actions/ActionDialog";
import { RestoreBackup } from "../actions/backups";
import { Rewind } from "../actions/rewind";
import { CloneSnapshot, DeleteSnapshot } from "../actions/snapshots";
import { useBackups, useSnapshots } from "../api/queries";
import type { Volume } from "../api/types";
import { backupCondition, drillCondition } from "../model/backups";
import { bytes, capitalize, dateTime } from "../model/format";
import { type Moment, timeline } from "../model/timeline";
import { useParam } from "../state/location";
import { Age } from "./Age";
import { Badge } from "./Badge";
import { Choices } from "./Filters";
import { Loaded } from "./Loaded";
import { Card, Empty } from "./Page";
import { type Column, Table } from "./Table";

const KINDS = { "": "All", snapshot: "Snapshots", backup: "Backups", drill: "Drills" };

function What({ moment }: { moment: Moment }) {
  if (moment.kind === "snapshot") {
    const { name, reclaimableBytes } = moment.snapshot;
    return (
      <span class="name">
        {name}
        <small>Snapshot{reclaimableBytes !== undefined && `; deleting it frees ${bytes(reclaimableBytes)}`}</small>
      </span>
    );
  }
  const { name, target, drillMode, drillMessage } = moment.backup;
  return (
    <span class="name">
      {name}
      <small>
        {moment.kind === "backup" ? `Backup in ${target}` : `Drill: ${drillMode}. ${capitalize(drillMessage ?? "")}`}
      </small>
    </span>
  );
}

function Actions({ volume, moment }: { volume: Volume; moment: Moment }) {
  if (moment.kind === "snapshot") {
    const { snapshot } = moment;
    return (
      <div class="row">
        <ActionButton selfService opens={<Rewind volume={volume} initial={snapshot.name} />}>
          Rewind
        </ActionButton>
        <ActionButton opens={<CloneSnapshot snapshot={snapshot} />}>Clone</ActionButton>
        <ActionButton kind="danger" opens={<DeleteSnapshot snapshot={snapshot} />}>
          Delete
        </ActionButton>
      </div>
    );
  }
  return moment.kind === "backup" && moment.backup.state === "ready" ? (
    <ActionButton selfService opens={<RestoreBackup backup={moment.backup} />}>
      Restore
    </ActionButton>
  ) : null;
}

const columns = (volume: Volume): Column<Moment>[] => [
  {
    title: "When",
    cell: ({ time }) => (
      <>
        <Age time={time} />
        <small>{dateTime(time)}</small>
      </>
    ),
  },
  { title: "What", cell: (moment) => <What moment={moment} /> },
  {
    title: "State",
    class: "optional",
    cell: (moment) =>
      moment.kind !== "snapshot" && (
        <Badge {...(moment.kind === "backup" ? backupCondition : drillCondition)(moment.backup)} />
      ),
  },
  { title: "Actions", class: "end", cell: (moment) => <Actions volume={volume} moment={moment} /> },
];

function Moments({ volume, moments }: { volume: Volume; moments: Moment[] }) {
  const [shown] = useParam("kind");
  if (moments.length === 0) return <Empty title="No snapshots or backups yet" />;
  const only = (kind: string) => moments.filter((moment) => !kind || moment.kind === kind);
  return (
    <>
      <Choices
        param="kind"
        choices={Object.entries(KINDS).map(([value, label]) => ({ value, label, total: only(value).length }))}
      />
      <Table items={only(shown)} columns={columns(volume)} rowKey={({ key }) => key} pageSize={10} />
    </>
  );
}

export function Timeline({ volume }: { volume: Volume }) {
  const snapshots = useSnapshots(volume.id);
  const backups = useBackups();
  return (
    <Card
      title="Timeline"
      actions={
        <ActionButton selfService opens={<Rewind volume={volume} />}>
          Rewind to a time
        </ActionButton>
      }
    >
      <Loaded query={snapshots}>
        {(taken) => (
          <Loaded query={backups}>
            {(made) => <Moments volume={volume} moments={timeline(volume.id, taken, made)} />}
          </Loaded>
        )}
      </Loaded>
    </Card>
  );
}
