import type { UseQueryResult } from "@tanstack/preact-query";
import { type ComponentChildren, createContext } from "preact";
import { useContext, useRef } from "preact/hooks";
import { ErrorNotice } from "./Notice";
import { Empty } from "./Page";

/** True while the shell reports that the controller is unavailable, so that not every card repeats it. */
export const Disconnected = createContext(false);

/** A query without data forgets its error during each poll, which would make the message flicker. */
export function useLastError(query: UseQueryResult<unknown>): Error | null {
  const last = useRef<Error | null>(null);
  if (!query.isPending) last.current = query.error;
  return last.current;
}

export function StaleNote({ query }: { query: UseQueryResult<unknown> }) {
  return query.data ? <p>Showing data from {new Date(query.dataUpdatedAt).toLocaleTimeString()}. Retrying…</p> : null;
}

/** Renders a query's data. After a failed refresh the last data stays, marked as stale. */
export function Loaded<T>({ query, children }: { query: UseQueryResult<T>; children: (data: T) => ComponentChildren }) {
  const disconnected = useContext(Disconnected);
  const error = useLastError(query);
  if (query.data === undefined && !error) return <div class="skeleton" role="progressbar" aria-label="Loading" />;
  return (
    <>
      {error && !disconnected && (
        <ErrorNotice error={error}>
          <StaleNote query={query} />
        </ErrorNotice>
      )}
      {query.data === undefined ? disconnected && <Empty title="No data" /> : children(query.data)}
    </>
  );
}
