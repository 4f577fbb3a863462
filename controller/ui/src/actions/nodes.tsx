import { change, path } from "../api/client";
import type { Node, Schemas } from "../api/types";
import { Notice } from "../components/Notice";
import { plural } from "../model/format";
import { ActionButton, ActionDialog } from "./ActionDialog";

const CHANGES: Record<Node["scheduling"], { verb: string; done: string; effect: string }> = {
  active: {
    verb: "Uncordon",
    done: "Uncordoned",
    effect: "The node accepts new replicas again, and a drain stops. This does not undo kubectl cordon.",
  },
  cordoned: { verb: "Cordon", done: "Cordoned", effect: "The node gets no new replicas. Its replicas and pods stay." },
  draining: {
    verb: "Drain",
    done: "Draining",
    effect:
      "Every replica moves off the node. Each is deleted once its replacement is in sync, and stays if no other node can take it. Pods do not move.",
  },
};

export function ChangeScheduling({ name, to }: { name: string; to: Node["scheduling"] }) {
  const { verb, done, effect } = CHANGES[to];
  const run = async () => {
    await change("PATCH", path`/nodes/${name}`, { scheduling: to } satisfies Schemas["NodeChange"]);
    return `${done} ${name}`;
  };
  return (
    <ActionDialog title={`${verb} ${name}`} verb={verb} destructive={to === "draining"} run={run}>
      <p>{effect}</p>
    </ActionDialog>
  );
}

export function RemoveNode({ node: { name, copies, attached } }: { node: Node }) {
  const inUse = copies + attached > 0;
  const run = async () => {
    await change("DELETE", path`/nodes/${name}`);
    return `Removed node ${name}`;
  };
  return (
    <ActionDialog
      title={`Remove ${name}`}
      verb="Remove node"
      destructive
      confirmation={inUse ? "" : name}
      disabled={inUse}
      run={run}
    >
      <p>Ashlar forgets the node, and revokes its certificates and join tokens. This cannot be undone.</p>
      {inUse && (
        <Notice
          tone="warning"
          title={`It still has ${plural(copies, "replica")} and ${plural(attached, "attached volume")}`}
        >
          <p>Drain it first, which rebuilds its replicas on other nodes, and detach its volumes.</p>
        </Notice>
      )}
    </ActionDialog>
  );
}

export function AdoptDisks({ from, to }: { from: string; to: string }) {
  const run = async () => {
    await change("POST", path`/nodes/${from}/adoption`, { node: to } satisfies Schemas["AdoptionRequest"]);
    return `Node ${to} has adopted the disks of ${from}`;
  };
  return (
    <ActionDialog title={`Adopt the disks of ${from}`} verb="Adopt disks" destructive confirmation={from} run={run}>
      <p>
        Node {to} takes over the disks and their replicas. Do this only if the old machine stays off, in which case it
        is removed from the cluster, or if it was reinstalled.
      </p>
    </ActionDialog>
  );
}

export function AcknowledgeDisks({ name, warning }: { name: string; warning?: string }) {
  const run = async () => {
    await change("POST", path`/nodes/${name}/acknowledge-disks`);
    return `Acknowledged the disks of ${name}`;
  };
  return (
    <ActionDialog title={`Acknowledge the disks of ${name}`} verb="Acknowledge" destructive run={run}>
      <p>No disk or volume is changed. {warning}</p>
    </ActionDialog>
  );
}

export function SetClusterId({ id }: { id: string }) {
  const run = async () => {
    await change("PUT", "/recovery/cluster-id", { id } satisfies Schemas["ClusterId"]);
    return `The cluster's id is ${id}`;
  };
  return (
    <ActionDialog title={`Continue cluster ${id}`} verb="Set id" run={run}>
      <p>The nodes of that cluster rejoin. No disk or volume is changed.</p>
    </ActionDialog>
  );
}

function SchedulingButton({ node, to }: { node: Node; to: Node["scheduling"] }) {
  return <ActionButton opens={<ChangeScheduling name={node.name} to={to} />}>{CHANGES[to].verb}</ActionButton>;
}

export function NodeActions({ node }: { node: Node }) {
  return (
    <div class="row">
      <SchedulingButton node={node} to={node.scheduling === "active" ? "cordoned" : "active"} />
      {node.scheduling !== "draining" && <SchedulingButton node={node} to="draining" />}
      {!node.reachable && (
        <ActionButton kind="danger" opens={<RemoveNode node={node} />}>
          Remove node
        </ActionButton>
      )}
    </div>
  );
}
