import { Store } from "../state/store";

const KEY = "ashlar.token";

/** The bearer token. It is kept for this tab only and never in a cookie, so no other site can send it. */
export const token = new Store(sessionStorage.getItem(KEY) ?? "");

export function setToken(value: string): void {
  if (value) sessionStorage.setItem(KEY, value);
  else sessionStorage.removeItem(KEY);
  token.set(value);
}

/** Signs in from the link that `ashlar ui` prints, and removes the token from the address bar. */
export function acceptTokenFromUrl(): void {
  if (!location.hash.startsWith("#token=")) return;
  // A plus sign is part of a Base64 token, not a space.
  setToken(new URLSearchParams(location.hash.slice(1).replaceAll("+", "%2B")).get("token") ?? "");
  history.replaceState(null, "", "#/");
}
