import { href, parseRoute } from "../model/route";
import { dialog } from "./overlays";
import { Store, useStore } from "./store";

export const route = new Store(parseRoute(""));

export function followLocation(): void {
  const update = () => route.set(parseRoute(location.hash));
  addEventListener("hashchange", () => {
    dialog.set(undefined); // it belongs to the page that was left
    update();
  });
  update();
}

/** View state that lives in the URL, so that it can be bookmarked and survives the Back button. */
export function useParam(name: string): [string, (value: string) => void] {
  const set = (value: string) => {
    const { page, id, params } = route.value;
    // A new filter or order starts on the first page.
    history.replaceState(null, "", href(page, id, { ...params, page: "", [name]: value }));
    route.set(parseRoute(location.hash));
  };
  return [useStore(route).params[name] ?? "", set];
}
