import type { VNode } from "preact";
import { ActionButton } from "../actions/ActionDialog";
import { DeleteSchedule, EditSchedule } from "../actions/schedules";
import { StandbyActions } from "../actions/standbys";
import { DeleteTarget, EditTarget } from "../actions/targets";
import { useBackupTargets, useRestores, useSchedules } from "../api/queries";
import type { Schemas } from "../api/types";
import { capitalize, dateTime } from "../model/format";
import { Age } from "./Age";
import { Badge } from "./Badge";
import { TransferProgress } from "./Bars";
import { Loaded } from "./Loaded";
import { Card, Empty } from "./Page";
import { type Column, Table } from "./Table";
import { VolumeLink } from "./VolumeCells";

const TARGET_TONES = { pending: "busy", available: "ok", unavailable: "critical" } as const;

function Changes({ edit, remove }: { edit: VNode; remove: VNode }) {
  return (
    <div class="row changes">
      <ActionButton opens={edit}>Edit</ActionButton>
      <ActionButton kind="danger" opens={remove}>
        Remove
      </ActionButton>
    </div>
  );
}

export function Targets() {
  return (
    <Card title="Targets" actions={<ActionButton opens={<EditTarget />}>Add target</ActionButton>}>
      <Loaded query={useBackupTargets()}>
        {(targets) =>
          targets.length === 0 ? (
            <Empty title="No backup target">Add an S3 bucket or a directory.</Empty>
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
                    <Changes
                      edit={<EditTarget name={name} spec={spec} />}
                      remove={<DeleteTarget name={name} url={spec.url} />}
                    />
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

function selection({ volumes = [], namespace, selector }: Schemas["Schedule"]["spec"]): string {
  const named = volumes.map((each) => (each === "*" ? "all volumes" : each));
  const claims = `the claims${selector ? ` with ${selector}` : ""} in ${namespace || "every namespace"}`;
  return [...(namespace || selector ? [claims] : []), ...named].join(", ") || "no volume";
}

export function Schedules() {
  return (
    <Card title="Schedules" actions={<ActionButton opens={<EditSchedule />}>Add schedule</ActionButton>}>
      <Loaded query={useSchedules()}>
        {(schedules) =>
          schedules.length === 0 ? (
            <Empty title="No schedules">Take backups or snapshots regularly.</Empty>
          ) : (
            <ul class="feed">
              {schedules.map(({ name, spec, nextRunAt, message, warning }) => (
                <li key={name}>
                  <div>
                    <strong>{name}</strong>
                    <small>
                      <code>{spec.cron}</code> · {spec.target ? `to ${spec.target}` : "snapshots"}
                      {spec.keep ? ` · keeps ${spec.keep}` : ""}
                    </small>
                    <small>Takes {selection(spec)}</small>
                    <p>{capitalize(message)}</p>
                    {warning && <p>{warning}</p>}
                    <Changes edit={<EditSchedule name={name} spec={spec} />} remove={<DeleteSchedule name={name} />} />
                  </div>
                  {spec.suspend ? (
                    <Badge label="Suspended" tone="neutral" />
                  ) : (
                    nextRunAt && <small>Next: {dateTime(nextRunAt)}</small>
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
  demoting: "busy",
  demoted: "ok",
  standby: "ok",
  done: "ok",
  failed: "critical",
} as const;

const RESTORE_COLUMNS: Column<Schemas["Restore"]>[] = [
  { title: "Volume", cell: ({ volumeId, volumeName }) => <VolumeLink id={volumeId} name={volumeName} /> },
  {
    title: "State",
    cell: (restore) => (
      <div class="meter">
        <div>
          <Badge label={capitalize(restore.state)} tone={RESTORE_TONES[restore.state]} />
        </div>
        {restore.doneBytes < restore.totalBytes && (
          <TransferProgress label={`Restore of ${restore.volumeName}`} transfer={restore} />
        )}
        {restore.appliedAt && (
          <span>
            Data from <Age time={restore.appliedAt} />
          </span>
        )}
        {restore.message && <p>{capitalize(restore.message)}</p>}
      </div>
    ),
  },
  { title: "Actions", class: "end", cell: (restore) => <StandbyActions restore={restore} /> },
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
