import { Lock } from "lucide-preact";
import { useIsLocked } from "../actions/ActionDialog";
import { href } from "../model/route";

/** A viewer sees that a backup exists, but not what is in it. */
export function FilesLink({ backup }: { backup: string }) {
  return useIsLocked(true) ? (
    <button type="button" class="muted" title="Needs the admin role" disabled>
      <Lock />
      Files
    </button>
  ) : (
    <a href={href("backups", backup)}>Files</a>
  );
}
