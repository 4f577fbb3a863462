// Restores a namespace on Kubernetes. ApplicationRestoreTest in sanity-tests sets it up, and compares the data.
import { expect } from "@playwright/test";
import { button, navigate, region, screenshot, submit, test } from "./fixtures";
import { SLOW, setting } from "./realCluster";

test("returns a namespace to an earlier time", async ({ page }) => {
  await page.goto(setting("ASHLAR_URL"));
  await expect(region(page, "Space by namespace")).toContainText("more data fits");
  await screenshot(page, "restore-overview");
  await navigate(page, "Backups");
  await button(page, "Restore a namespace").click();
  await page.getByLabel(/^Namespace/).fill("shop");
  await page.getByLabel("As of").fill(setting("RESTORE_AT"));
  await button(page, "Show plan").click();
  await expect(page.getByRole("dialog")).toContainText("These pods restart: db-0", SLOW);
  await screenshot(page, "restore-plan");
  await submit(page, "Restore claims");
  await expect(page.getByRole("dialog")).toBeHidden(SLOW);
});
