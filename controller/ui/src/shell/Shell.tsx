import type { ComponentChildren } from "preact";
import { useEffect, useErrorBoundary, useLayoutEffect, useRef } from "preact/hooks";
import { useStatus } from "../api/queries";
import type { Identity } from "../api/types";
import { Disconnected, StaleNote, useLastError } from "../components/Loaded";
import { ErrorNotice } from "../components/Notice";
import { Page } from "../components/Page";
import { href } from "../model/route";
import { route } from "../state/location";
import { dialog, toast } from "../state/overlays";
import { useStore } from "../state/store";
import { pagesFor } from "./pages";
import { Sidebar } from "./Sidebar";

function focusSearch(event: KeyboardEvent) {
  if (event.key !== "/" || event.target instanceof HTMLInputElement || dialog.value) return;
  const search = document.querySelector<HTMLInputElement>("input[type=search]");
  if (search) event.preventDefault();
  search?.focus();
}

function NotFound() {
  return (
    <Page title="Page not found">
      <a href={href("")}>Go to the overview</a>
    </Page>
  );
}

/** Mounted anew for each page. It takes the focus, so that Tab continues in the content. */
function Main({ children }: { children: ComponentChildren }) {
  const element = useRef<HTMLElement>(null);
  const [error] = useErrorBoundary((cause) => reportError(cause));
  useLayoutEffect(() => {
    element.current?.focus();
    scrollTo(0, 0);
  }, []);
  return (
    <main ref={element} tabIndex={-1}>
      {error ? (
        <ErrorNotice error={error}>
          <p>This page failed. Reload it; Ashlar may have been upgraded.</p>
        </ErrorNotice>
      ) : (
        children
      )}
    </main>
  );
}

function Overlays() {
  const message = useStore(toast);
  return (
    <>
      {useStore(dialog)}
      <div role="status">{message && <p class="toast">{message}</p>}</div>
    </>
  );
}

export function Shell({ identity }: { identity: Identity }) {
  const { page, id } = useStore(route);
  const status = useStatus();
  const error = useLastError(status);
  useEffect(() => {
    addEventListener("keydown", focusSearch);
    return () => removeEventListener("keydown", focusSearch);
  }, []);
  const { View = NotFound, Detail } = pagesFor(identity).find(({ path }) => path === page) ?? {};
  return (
    <div class="shell">
      <Sidebar page={page} identity={identity} health={status.data?.health} />
      <Main key={href(page, id)}>
        {error && (
          <div class="outage">
            <ErrorNotice error={error}>
              <StaleNote query={status} />
            </ErrorNotice>
          </div>
        )}
        <Disconnected.Provider value={error !== null}>
          {Detail && id ? <Detail id={id} /> : <View />}
        </Disconnected.Provider>
      </Main>
      <Overlays />
    </div>
  );
}
