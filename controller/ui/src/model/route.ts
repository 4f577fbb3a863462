export interface Route {
  page: string;
  id: string;
  params: Record<string, string>;
}

/** Parses `#/page/id?name=value`. Never throws: the address is user input. */
export function parseRoute(hash: string): Route {
  const [, page = "", id = "", query = ""] = /^#?\/?([^/?]*)\/?([^?]*)\??(.*)$/s.exec(hash) ?? [];
  const params = Object.fromEntries(new URLSearchParams(query));
  try {
    return { page, id: decodeURIComponent(id), params };
  } catch {
    return { page, id, params };
  }
}

export function href(page: string, id = "", params: Record<string, string> = {}): string {
  const query = new URLSearchParams(Object.entries(params).filter(([, value]) => value)).toString();
  return `#/${page}${id && `/${encodeURIComponent(id)}`}${query && `?${query}`}`;
}
