import { Store } from "./store";

const KEY = "ashlar.theme";
const system = matchMedia("(prefers-color-scheme: dark)");
const systemTheme = () => (system.matches ? "dark" : "light");

export const theme = new Store("light");

export function applyTheme(): void {
  const current = localStorage.getItem(KEY) ?? systemTheme();
  document.documentElement.dataset.theme = current;
  theme.set(current);
  system.onchange = applyTheme;
}

/** Choosing the system's theme follows the system again. */
export function toggleTheme(): void {
  const next = theme.value === "dark" ? "light" : "dark";
  if (next === systemTheme()) localStorage.removeItem(KEY);
  else localStorage.setItem(KEY, next);
  applyTheme();
}
