import { useBackupTargets, useRestores, useSchedules } from "../api/queries";
import type { Schemas } from "../api/types";
import { capitalize } from "../model/format";
import { Age } from "./Age";
import { Badge } from "./Badge";
import { TransferProgress } from "./Bars";
import { Command } from "./Command";
import { Loaded } from "./Loaded";
import { Card, Empty } from "./Page";
import { type Column, Table } from "./Table";
import { VolumeLink } from "./VolumeCells";

const TARGET_TONES = { pending: "busy", available: "ok", unavailable: "critical" } as const;
const nextRun = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "short" });

export function Targets() {
  return (
    <Card title="Targets">
      <Loaded query={useBackupTargets()}>
        {(targets) =>
          targets.length === 0 ? (
            <Empty title="No backup target">
              Add an S3 bucket or a directory:
              <Command text="ashlar backup target --help" />
            </Empty>
          ) : (
            <ul class="feed">
              {targets.map(({ name, spec, state, message }) => (
                <li key={name}>
                  <div>
                    <strong>{name}</strong>
                    <small>
                      {spec.url}
                      {spec.readOnly && " · read-only"}
                    </small>
                    <p>{capitalize(message)}</p>
                  </div>
                  <Badge label={capitalize(state)} tone={TARGET_TONES[state]} />
                </li>
              ))}
            </ul>
          )
        }
      </Loaded>
    </Card>
  );
}

export function Schedules() {
  return (
    <Card title="Schedules">
      <Loaded query={useSchedules()}>
        {(schedules) =>
          schedules.length === 0 ? (
            <Empty title="No schedules">
              Take backups or snapshots regularly:
              <Command text="ashlar schedule --help" />
            </Empty>
          ) : (
            <ul class="feed">
              {schedules.map(({ name, spec, nextRunAt, message }) => (
                <li key={name}>
                  <div>
                    <strong>{name}</strong>
                    <small>
                      <code>{spec.cron}</code> · {spec.target ? `to ${spec.target}` : "snapshots"}
                      {spec.keep ? ` · keeps ${spec.keep}` : ""}
                    </small>
                    <p>{capitalize(message)}</p>
                  </div>
                  {spec.suspend ? (
                    <Badge label="Suspended" tone="neutral" />
                  ) : (
                    nextRunAt && <small>Next: {nextRun.format(new Date(nextRunAt))}</small>
                  )}
                </li>
              ))}
            </ul>
          )
        }
      </Loaded>
    </Card>
  );
}

const RESTORE_TONES = {
  restoring: "busy",
  promoting: "busy",
  importing: "busy",
  standby: "ok",
  done: "ok",
  failed: "critical",
} as const;

const RESTORE_COLUMNS: Column<Schemas["Restore"]>[] = [
  { title: "Volume", cell: ({ volumeId, volumeName }) => <VolumeLink id={volumeId} name={volumeName} /> },
  {
    title: "State",
    cell: ({ state, message }) => (
      <>
        <Badge label={capitalize(state)} tone={RESTORE_TONES[state]} />
        <small>{capitalize(message)}</small>
      </>
    ),
  },
  {
    title: "Progress",
    cell: (restore) =>
      restore.doneBytes < restore.totalBytes ? (
        <TransferProgress label={`Restore of ${restore.volumeName}`} transfer={restore} />
      ) : (
        restore.appliedAt && (
          <span class="muted">
            Data from <Age time={restore.appliedAt} />
          </span>
        )
      ),
  },
];

export function Restores() {
  return (
    <Loaded query={useRestores()}>
      {(restores) => {
        const active = restores.filter(({ state }) => state !== "done");
        return (
          active.length > 0 && (
            <Card title="Restores and standbys">
              <Table
                items={active}
                columns={RESTORE_COLUMNS}
                rowKey={({ volumeId }) => volumeId}
                pageSize={5}
                scope="restores-"
              />
            </Card>
          )
        );
      }}
    </Loaded>
  );
}
