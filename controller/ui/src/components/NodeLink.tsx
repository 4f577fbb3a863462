import { useIsTenant } from "../api/queries";
import { href } from "../model/route";

/** Only a name for a tenant, who has no page of nodes. */
export function NodeLink({ name }: { name: string }) {
  return useIsTenant() ? (
    <span class="name">{name}</span>
  ) : (
    <a class="name" href={href("nodes", "", { q: name })}>
      {name}
    </a>
  );
}
