import { useState } from "preact/hooks";
import { change, path } from "../api/client";
import type { Schemas } from "../api/types";
import { Notice } from "../components/Notice";
import { dateTime } from "../model/format";
import type { Reader } from "../model/forms";
import { ActionButton, ActionDialog } from "./ActionDialog";
import { Check, Select } from "./Fields";
import { MODES } from "./standbys";

type Props = { mirror: Schemas["Mirror"] };

function loss(mode: string, { dataAt }: Schemas["Mirror"]): string {
  if (mode === "switchover") return "No write is lost. The failover waits until the source is demoted.";
  const since = mode === "now" && dataAt ? dateTime(dataAt) : "its newest complete group of backups";
  return `The source's writes since ${since} are lost. Keep its application stopped.`;
}

function FailOver({ mirror }: Props) {
  const [mode, setMode] = useState("latest");
  const run = async (field: Reader) => {
    await change("POST", path`/mirrors/${mirror.name}/promote`, {
      now: mode === "now",
      switchover: mode === "switchover",
      partial: field("partial") !== "",
    } satisfies Schemas["MirrorPromotion"]);
    return `Failing ${mirror.name} over`;
  };
  return (
    <ActionDialog title={`Fail ${mirror.name} over`} verb="Fail over" destructive run={run}>
      <p>All standbys are promoted at one instant, and get their claims.</p>
      <Select name="mode" label="Mode" value={mode} options={MODES} onChange={setMode} />
      <Check name="partial" label="Also if that instant lacks a claim" />
      <Notice tone="warning" title="A failover cannot be undone">
        <p>{loss(mode, mirror)}</p>
      </Notice>
    </ActionDialog>
  );
}

function Demote({ mirror }: Props) {
  const run = async (field: Reader) => {
    await change("POST", path`/mirrors/${mirror.name}/demote`, {
      resync: field("resync") !== "",
    } satisfies Schemas["MirrorDemotion"]);
    return `Making ${mirror.name} a standby`;
  };
  return (
    <ActionDialog title={`Make ${mirror.name} a standby`} verb="Make standby" destructive run={run}>
      <p>
        A failover that still waits is withdrawn. Volumes in use are demoted once they are detached: they get a final
        backup, and follow the cluster that takes over.
      </p>
      <Check name="resync" label="The other cluster has failed over: replace this data with its data" />
    </ActionDialog>
  );
}

export function MirrorActions({ mirror }: Props) {
  const { state, stuck, spec } = mirror;
  return (
    <div class="row changes">
      {state !== "primary" && <ActionButton opens={<FailOver mirror={mirror} />}>Fail over</ActionButton>}
      {(spec.role === "primary" || stuck) && (
        <ActionButton opens={<Demote mirror={mirror} />}>Make standby</ActionButton>
      )}
    </div>
  );
}
