import { change, path } from "../api/client";
import type { Operation } from "../api/types";
import { ActionDialog } from "./ActionDialog";

const EFFECTS: Partial<Record<Operation["kind"], string>> = {
  backup: "The unfinished backup is deleted.",
  restore: "The unfinished volume is deleted.",
  import: "The unfinished volume is deleted.",
  demote: "The volume becomes usable again, unless its standby has taken over.",
  verify: "The backup stays, and counts as not checked.",
  drill: "The drill counts as failed, and the next backup is drilled.",
  snapshot: "The snapshot is not taken.",
  clone: "The unused clone is deleted.",
  move: "The replica stays where it is.",
  rebuild: "The incomplete replica is deleted, and a new one is built from the start.",
};

export const isSelfService = ({ kind }: Operation) => kind === "rewind" || kind === "replace";

export function CancelOperation({ operation, force }: { operation: Operation; force?: boolean }) {
  const run = async () => {
    await change("POST", path`/operations/${operation.id}/cancel` + (force ? "?force=true" : ""));
    return `Cancelled ${operation.id}`;
  };
  return (
    <ActionDialog
      title={`Cancel ${operation.id}`}
      verb="Cancel the operation"
      destructive
      confirmation={force ? "force" : ""}
      selfService={isSelfService(operation)}
      run={run}
    >
      <p>
        {force
          ? "The rollback stops where it is, which can leave a mix of old and new blocks."
          : (EFFECTS[operation.kind] ?? "The data stays as it is, and its pods can start again.")}
      </p>
    </ActionDialog>
  );
}
