// For the tests against a real cluster, which WebUiTest in sanity-tests sets up.
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, type Page } from "@playwright/test";
import { button, navigate } from "./fixtures";

export const SLOW = { timeout: 90_000 };

export function setting(name: string): string {
  const value = process.env[name];
  if (!value) throw new Error(`${name} is not set. Run this test with: deploy/dev/verify web-ui`);
  return value;
}

export const cluster = (...words: string[]) =>
  promisify(execFile)("../../deploy/dev/cluster", [...words, "--dir", setting("ASHLAR_DEV_DIR")]);

export const runOn = (node: string, ...words: string[]) =>
  promisify(execFile)("../../deploy/dev/cluster", ["exec", "--dir", setting("ASHLAR_DEV_DIR"), node, ...words]);

export const ashlar = (...words: string[]) => promisify(execFile)("../../deploy/launch", words);

export async function signIn(page: Page, token = setting("ADMIN_TOKEN")) {
  await page.goto("/");
  await page.getByLabel("Token").fill(token);
  await button(page, "Sign in").click();
}

export async function openVolume(page: Page, name: string) {
  await navigate(page, "Volumes");
  await page.getByRole("table").getByRole("link", { name, exact: true }).click();
  await expect(page.getByRole("heading", { level: 1 })).toHaveText(name);
}
