import { useState } from "preact/hooks";
import { change, get, path } from "../api/client";
import type { Restore, Schemas, Volume } from "../api/types";
import { Notice } from "../components/Notice";
import { dateTime, plural } from "../model/format";
import type { Reader } from "../model/forms";
import { href } from "../model/route";
import { displayName } from "../model/volumes";
import { ActionButton, ActionDialog } from "./ActionDialog";
import { Field, KeySecretField, Select } from "./Fields";

export const MODES = {
  latest: "Apply the newest backup first",
  switchover: "Planned switchover: the source is demoted",
  now: "At once: the target is unreachable",
};

function loss(mode: string, { appliedAt }: Restore): string {
  if (mode === "switchover")
    return "No write is lost. The standbys of the volumes that were demoted together are promoted too.";
  const since = mode === "now" && appliedAt ? dateTime(appliedAt) : "its newest undamaged backup";
  return `The source's writes since ${since} are lost. Keep its application stopped.`;
}

function Promote({ standby, name }: { standby: Restore; name: string }) {
  const [mode, setMode] = useState("latest");
  const run = async () => {
    await change("POST", path`/restores/${standby.volumeId}/promote`, {
      now: mode === "now",
      switchover: mode === "switchover",
    } satisfies Schemas["StandbyPromotion"]);
    return `Promoting ${name}`;
  };
  return (
    <ActionDialog title={`Promote ${name}`} verb="Promote" destructive run={run}>
      <p>The standby becomes an ordinary volume, and stops applying backups.</p>
      <Select name="mode" label="Mode" value={mode} options={MODES} onChange={setMode} />
      <Notice tone="warning" title="A promotion cannot be undone">
        <p>{loss(mode, standby)}</p>
      </Notice>
    </ActionDialog>
  );
}

export function Demote({ volumes }: { volumes: Volume[] }) {
  const run = async (field: Reader) => {
    await change("POST", "/demotions", {
      volumes: volumes.map(({ id }) => id),
      target: field("target").trim() || undefined,
      keySecret: field("keySecret") || undefined,
    } satisfies Schemas["Demotion"]);
    location.hash = href("backups");
    return `Demoting ${plural(volumes.length, "volume")}`;
  };
  return (
    <ActionDialog title={`Demote ${plural(volumes.length, "volume")}`} verb="Demote" destructive run={run}>
      <p class="name">{volumes.map(displayName).join(", ")}</p>
      <p>
        This begins a planned switchover. The volumes must be detached. They stop accepting writes, and get a final
        backup at one instant. Then promote their standbys in the other cluster.
      </p>
      <Field name="target" label="Target" hint="Empty for the only one that has their backups." />
      {volumes.some(({ encrypted }) => encrypted) && <KeySecretField />}
    </ActionDialog>
  );
}

function CancelDemotion({ id, name }: { id: string; name: string }) {
  const run = async () => {
    await change("POST", path`/restores/${id}/cancel-demotion`);
    return `Cancelling the demotion of ${name}`;
  };
  return (
    <ActionDialog title={`Cancel the demotion of ${name}`} verb="Use again" run={run}>
      <p>The volume becomes usable after another backup. Continue only if no standby was promoted.</p>
    </ActionDialog>
  );
}

export function StandbyActions({ restore }: { restore: Restore }) {
  const { state, applied, volumeId } = restore;
  const name = async () => displayName(await get<Volume>(path`/volumes/${volumeId}`));
  if (state === "demoting" || state === "demoted") {
    return (
      <ActionButton opens={async () => <CancelDemotion id={volumeId} name={await name()} />}>Use again</ActionButton>
    );
  }
  // A standby that has failed, or whose promotion is stuck, still has its last applied backup.
  return state === "standby" || (applied && (state === "failed" || state === "promoting")) ? (
    <ActionButton opens={async () => <Promote standby={restore} name={await name()} />}>Promote</ActionButton>
  ) : null;
}
