import { LogOut, Moon, Sun } from "lucide-preact";
import { useCluster } from "../api/queries";
import { setToken } from "../api/session";
import type { Identity, Status } from "../api/types";
import { ToneIcon } from "../components/Badge";
import { href } from "../model/route";
import { useStore } from "../state/store";
import { theme, toggleTheme } from "../state/theme";
import { pagesFor } from "./pages";

function roleText({ role, namespaces }: Identity): string {
  if (role === "admin") return "Admin";
  if (role === "tenant") return `Tenant of ${namespaces?.join(", ")}`;
  return namespaces ? "Viewer" : "Viewer, read-only";
}

export function Sidebar({ page, identity, health }: { page: string; identity: Identity; health?: Status["health"] }) {
  const dark = useStore(theme) === "dark";
  const version = useCluster().data?.version;
  return (
    <header class="sidebar">
      <div class="brand">
        <img src="icon.svg" alt="" />
        Ashlar<small class="ellipsis">{version}</small>
      </div>
      <nav aria-label="Main">
        {pagesFor(identity).map(({ path, title, Icon }) => (
          <a key={path} href={href(path)} aria-current={path === page ? "page" : undefined}>
            <Icon />
            {title}
            {path === "" && health && health !== "ok" && <ToneIcon tone={health} />}
          </a>
        ))}
      </nav>
      <div class="account">
        <div>
          <strong class="ellipsis" title={identity.user}>
            {identity.user}
          </strong>
          <small class="ellipsis">{roleText(identity)}</small>
        </div>
        <button type="button" class="quiet" title={dark ? "Light theme" : "Dark theme"} onClick={toggleTheme}>
          {dark ? <Sun /> : <Moon />}
        </button>
        <button type="button" class="quiet" title="Sign out" onClick={() => setToken("")}>
          <LogOut />
        </button>
      </div>
    </header>
  );
}
