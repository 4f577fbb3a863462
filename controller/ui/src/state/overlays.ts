import type { VNode } from "preact";
import { Store } from "./store";

const TOAST_MILLIS = 6000;

/** Kept outside the pages, so that a refresh that removes a table row does not close its dialog. */
export const dialog = new Store<VNode | undefined>(undefined);
export const toast = new Store("");

let timer: number | undefined;

export function showToast(message: string): void {
  toast.set(message);
  clearTimeout(timer);
  timer = window.setTimeout(() => toast.set(""), TOAST_MILLIS);
}
