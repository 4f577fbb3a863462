import { test as base, expect, type Page } from "@playwright/test";

/** Fails any test during which the page throws, opens an alert, or violates its Content Security Policy. */
export const test = base.extend({
  page: async ({ page }, run) => {
    const incidents: string[] = [];
    page.on("pageerror", (error) => incidents.push(error.stack ?? error.message));
    page.on("dialog", (dialog) => {
      incidents.push(`alert: ${dialog.message()}`);
      void dialog.dismiss();
    });
    page.on("console", (message) => /Content.Security.Policy/i.test(message.text()) && incidents.push(message.text()));
    await run(page);
    expect(incidents).toEqual([]);
  },
});

export const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });
export const region = (page: Page, name: string) => page.getByRole("region", { name, exact: true });
export const navigate = (page: Page, name: string) => page.getByRole("navigation").getByRole("link", { name }).click();
export const submit = (page: Page, name: string) => page.getByRole("dialog").getByRole("button", { name }).click();

export async function screenshot(page: Page, name: string): Promise<void> {
  await expect(page.getByLabel("Loading")).toHaveCount(0);
  await page.screenshot({ path: `target/screenshots/${name}.png` });
}
