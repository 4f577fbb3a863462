import { change, path } from "../api/client";
import type { Schemas, Trashed } from "../api/types";
import { plural } from "../model/format";
import type { Reader } from "../model/forms";
import { href } from "../model/route";
import { displayName } from "../model/volumes";
import { ActionDialog } from "./ActionDialog";
import { Check, Field } from "./Fields";

export function RestoreTrashed({ volume }: { volume: Trashed }) {
  const run = async (field: Reader) => {
    const claim = field("claim").trim() || undefined;
    if (field("replace")) {
      await change("POST", "/replacements", { trashed: volume.id, claim } satisfies Schemas["NewReplacement"]);
      location.hash = href("operations");
      return `Replacing the data of ${claim}`;
    }
    await change("POST", path`/trash/${volume.id}/restore`, { claim } satisfies Schemas["TrashRestore"]);
    location.hash = href("volumes", volume.id);
    return `Restored ${claim ?? displayName(volume)}`;
  };
  return (
    <ActionDialog title={`Restore ${displayName(volume)}`} verb="Restore" selfService run={run}>
      <p>The volume returns with its data and snapshots.</p>
      {volume.claim && (
        <Field
          name="claim"
          label="Claim"
          value={displayName(volume)}
          required
          hint="It is created now. Its namespace must exist, and so must the Secret of its key, if it has one."
        />
      )}
      {volume.claim && (
        <Check name="replace" label="It exists: restart its pods with this data, and move its volume to the trash" />
      )}
    </ActionDialog>
  );
}

export function PurgeTrashed({ volume, snapshots }: { volume: Trashed; snapshots?: boolean }) {
  const name = displayName(volume);
  const run = async (field: Reader) => {
    await change("DELETE", path`/trash/${volume.id}?snapshots=${field("snapshots") ? "true" : "false"}`);
    return `Purged ${name}`;
  };
  return (
    <ActionDialog title={`Purge ${name}`} verb="Purge" destructive confirmation={name} run={run}>
      <p>This permanently deletes the volume's data on every node.</p>
      {volume.snapshots > 0 && (
        <Check
          name="snapshots"
          value={snapshots}
          label={`Also delete its ${plural(volume.snapshots, "snapshot")}, or its space stays in use`}
        />
      )}
    </ActionDialog>
  );
}
