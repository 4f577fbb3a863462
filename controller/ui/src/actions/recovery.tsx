import { useState } from "preact/hooks";
import { change, path } from "../api/client";
import { useRecoveryPlan } from "../api/queries";
import type { Schemas, Volume } from "../api/types";
import { Badge } from "../components/Badge";
import { Command } from "../components/Command";
import { Loaded } from "../components/Loaded";
import { Notice } from "../components/Notice";
import { capitalize, plural } from "../model/format";
import type { Reader } from "../model/forms";
import { displayName, isAvailable, salvageNodes } from "../model/volumes";
import { ActionDialog } from "./ActionDialog";
import { Check, Select } from "./Fields";

/** A finding may suggest a node whose replica the volume no longer lists. */
export function Salvage({ volume, suggested }: { volume: Volume; suggested?: string }) {
  const name = displayName(volume);
  const nodes = [suggested ?? [], salvageNodes(volume)].flat();
  const [node, setNode] = useState(nodes[0] ?? "");
  const run = async (field: Reader) => {
    await change("PATCH", path`/volumes/${volume.id}`, {
      promote: node,
      userIsGone: field("userIsGone") !== "",
    } satisfies Schemas["VolumeChange"]);
    return `Salvaged ${name} from ${node}`;
  };
  return (
    <ActionDialog title={`Salvage ${name}`} verb="Salvage" destructive confirmation={name} run={run}>
      <Notice tone="critical" title="This cannot be undone">
        <p>
          The writes and snapshots that the replica on {node} has missed are lost. Continue only if no in-sync replica
          can return.
        </p>
      </Notice>
      <Select
        name="node"
        label="Continue from the replica on"
        value={node}
        options={Object.fromEntries(nodes.map((each) => [each, each]))}
        onChange={setNode}
      />
      {volume.node && <p>The volume is attached to {volume.node}. Stop its pods or detach it first.</p>}
      <Check name="userIsGone" label="The last attached node could not be fenced, but is permanently off" />
    </ActionDialog>
  );
}

export function ForceDetach({ volume, node }: { volume: Volume; node: string }) {
  const run = async () => {
    await change("DELETE", path`/volumes/${volume.id}/attachments/${node}?force=true`);
    return `Detached ${volume.name} from ${node}`;
  };
  return (
    <ActionDialog title={`Detach ${volume.name} from ${node}`} verb="Detach" destructive run={run}>
      <p>
        The node is unreachable, so Ashlar fences it. If it still runs, its mount gets I/O errors and loses unflushed
        writes.
      </p>
      {!volume.copies.some(isAvailable) && (
        <Notice tone="warning" title="Fencing waits until an in-sync replica is reachable">
          <p>If none can return, start the detach, hide this dialog, and salvage the volume.</p>
        </Notice>
      )}
    </ActionDialog>
  );
}

export function ForcePromotion({ volume, warning }: { volume: Volume; warning: string }) {
  const name = displayName(volume);
  const run = async () => {
    await change("POST", path`/restores/${volume.id}/promote`, { force: true } satisfies Schemas["StandbyPromotion"]);
    return `Promoted ${name}`;
  };
  return (
    <ActionDialog title={`Use ${name} again`} verb="Use again" destructive run={run}>
      <p>The volume becomes usable with the data that it has now. {warning}</p>
    </ActionDialog>
  );
}

export function AcknowledgeLoss({ volume, warning }: { volume: Volume; warning?: string }) {
  const run = async () => {
    await change("POST", path`/volumes/${volume.id}/acknowledge-loss`);
    return `Acknowledged the loss in ${displayName(volume)}`;
  };
  return (
    <ActionDialog title={`Acknowledge the loss in ${displayName(volume)}`} verb="Acknowledge" destructive run={run}>
      <p>This ends the finding and the alert. A further loss is reported again.</p>
      <p>
        {warning ??
          "Lost blocks stay unreadable until they are overwritten, and writes that only a kept replica has are discarded."}
      </p>
    </ActionDialog>
  );
}

export function ConfirmTime({ warning }: { warning?: string }) {
  const run = async () => {
    await change("POST", "/recovery/confirm-time");
    return "Confirmed the time";
  };
  return (
    <ActionDialog title="Confirm the cluster's time" verb="Confirm" destructive run={run}>
      <p>Check the clocks of the machines first. {warning}</p>
    </ActionDialog>
  );
}

export function KeepReplica({ volume, node, warning }: { volume: Volume; node: string; warning: string }) {
  const name = displayName(volume);
  const run = async () => {
    await change("POST", path`/volumes/${volume.id}/verify`, { keep: node } satisfies Schemas["VolumeVerification"]);
    return `Repairing ${name} from its replica on ${node}`;
  };
  return (
    <ActionDialog
      title={`Keep the replica of ${name} on ${node}`}
      verb="Keep"
      destructive
      confirmation={name}
      run={run}
    >
      <p>The other replicas and their snapshots are overwritten where they differ. The volume must be detached.</p>
      <p>{warning}</p>
    </ActionDialog>
  );
}

export function RepeatRollback({ volume, snapshot }: { volume: Volume; snapshot: string }) {
  const name = displayName(volume);
  const run = async () => {
    await change("PATCH", path`/volumes/${volume.id}`, { rollbackTo: snapshot } satisfies Schemas["VolumeChange"]);
    return `Rolling back ${name}`;
  };
  return (
    <ActionDialog title={`Roll back ${name}`} verb="Roll back" destructive confirmation={name} run={run}>
      <p>
        The volume returns to snapshot {snapshot}. If the earlier rollback had ended, this permanently discards the
        writes since then.
      </p>
    </ActionDialog>
  );
}

/** The controller's limit for one request. */
const RECOVERY_BATCH = 100;

/** Recovers only volumes of which no newer replica can exist. */
export function RecoverRecords() {
  const query = useRecoveryPlan();
  const found = query.data?.volumes ?? [];
  const ready = found.filter(({ state }) => state === "ready").map(({ id }) => id);
  const run = async () => {
    let recovered = 0;
    for (let start = 0; start < ready.length; start += RECOVERY_BATCH) {
      const result = await change<Schemas["RecoveryPlan"]>("POST", "/recovery", {
        volumes: ready.slice(start, start + RECOVERY_BATCH),
      });
      recovered += result.volumes.filter(({ state }) => state === "recovered").length;
    }
    return `Recovered ${recovered} of ${plural(found.length, "volume")}`;
  };
  return (
    <ActionDialog
      title="Recover volumes from the disks"
      verb={`Recover ${plural(ready.length, "volume")}`}
      disabled={ready.length === 0}
      run={run}
    >
      <p>This rebuilds the records of the volumes that are ready, and deletes nothing.</p>
      <Loaded query={query}>
        {({ absentNodes }) => (
          <>
            {absentNodes.length > 0 && <Notice tone="warning" title={`Not responding: ${absentNodes.join(", ")}`} />}
            <ul class="feed">
              {found.map(({ id, name, claim, state, detail }) => (
                <li key={id}>
                  <div class="name">
                    {claim || name || id}
                    <small>{capitalize(detail)}</small>
                  </div>
                  <Badge label={capitalize(state)} tone={state === "ready" ? "ok" : "warning"} />
                </li>
              ))}
            </ul>
          </>
        )}
      </Loaded>
      {found.some(({ claim }) => claim) && (
        <p>
          If the claims are lost too, create their namespaces and run{" "}
          <Command text="ashlar cluster recover --manifests | kubectl apply --server-side --field-manager=ashlar -f -" />
        </p>
      )}
    </ActionDialog>
  );
}
