import { change, path } from "../api/client";
import type { Node, Schemas } from "../api/types";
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

function SchedulingButton({ node, to }: { node: Node; to: Node["scheduling"] }) {
  const { verb, done, effect } = CHANGES[to];
  const run = async () => {
    await change("PATCH", path`/nodes/${node.name}`, { scheduling: to } satisfies Schemas["NodeChange"]);
    return `${done} ${node.name}`;
  };
  return (
    <ActionButton
      opens={
        <ActionDialog title={`${verb} ${node.name}`} verb={verb} destructive={to === "draining"} run={run}>
          <p>{effect}</p>
        </ActionDialog>
      }
    >
      {verb}
    </ActionButton>
  );
}

export function NodeActions({ node }: { node: Node }) {
  return (
    <div class="row">
      <SchedulingButton node={node} to={node.scheduling === "active" ? "cordoned" : "active"} />
      {node.scheduling !== "draining" && <SchedulingButton node={node} to="draining" />}
    </div>
  );
}
