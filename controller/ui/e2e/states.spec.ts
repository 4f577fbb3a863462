// Scale, themes, accessibility and failures, against a fake API. No request leaves the browser.
import { AxeBuilder } from "@axe-core/playwright";
import { expect } from "@playwright/test";
import { volume } from "../src/testing/builders";
import { problem, serveFakeApi } from "./fakeApi";
import { button, navigate, region, screenshot, submit, test } from "./fixtures";

test.use({ baseURL: "https://ashlar.test" });

const PAGES = {
  overview: "",
  volumes: "volumes",
  volume: "volumes/vol-pvc-2",
  nodes: "nodes",
  "what-if": "what-if?nodes=worker-0,worker-3,worker-6",
  snapshots: "snapshots",
  backups: "backups",
  files: "backups/backup-1",
  trash: "trash",
  operations: "operations",
  events: "events",
};

for (const variant of ["light", "dark", "narrow", "empty"]) {
  test(`every page fits the window and is accessible: ${variant}`, async ({ page }) => {
    await serveFakeApi(page, variant === "empty" ? 0 : 2000);
    if (variant === "dark") await page.emulateMedia({ colorScheme: "dark" });
    if (variant === "narrow") await page.setViewportSize({ width: 390, height: 900 });
    for (const [name, path] of Object.entries(PAGES)) {
      await page.goto(`/#/${path}`);
      await expect(page.getByRole("heading", { level: 1 })).toBeVisible();
      await screenshot(page, `${variant}-${name}`);
      await expect(page.getByRole("alert")).toHaveCount(0);
      expect.soft(await page.evaluate(() => document.documentElement.scrollWidth - innerWidth), name).toBe(0);
      const { violations } = await new AxeBuilder({ page })
        .setLegacyMode()
        .options({ resultTypes: ["violations"] })
        .exclude("tr:nth-child(n+6)")
        .analyze();
      expect
        .soft(
          violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`),
          name,
        )
        .toEqual([]);
    }
  });
}

test("2,000 volumes are paged, sorted and filtered", async ({ page }) => {
  await serveFakeApi(page, 2000);
  await page.goto("/#/volumes");
  const rows = page.locator("tbody tr");
  await expect(rows).toHaveCount(50);
  await expect(rows.first()).toContainText("Degraded");
  await button(page, "Next page").click();
  await expect(page.getByText("51–100 of 2,000")).toBeVisible();
  await button(page, "Volume").click();
  await button(page, "Volume").click();
  await expect(rows.first()).toContainText("team-39/data-postgres-1999");
  await button(page, "Degraded 666").click();
  await expect(page.getByText("1–50 of 666")).toBeVisible();
});

test("the keyboard alone finds a volume and takes a slow snapshot", async ({ page }) => {
  await serveFakeApi(page, 2000);
  const responses = [problem(409, "in-progress"), { json: {} }];
  await page.route("**/api/v1/snapshots", (route) => route.fulfill(responses.shift()));
  await page.goto("/#/volumes");
  await page.getByRole("searchbox").waitFor();
  await page.keyboard.type("/postgres-1999");
  await expect(page.locator("tbody tr")).toHaveCount(1);
  for (const target of [page.locator("tbody a"), button(page, "Take snapshot")]) {
    while (!(await target.evaluate((element) => element === document.activeElement))) await page.keyboard.press("Tab");
    await page.keyboard.press("Enter");
  }
  await expect(page.getByRole("textbox")).toBeFocused();
  await screenshot(page, "dialog");
  await page.keyboard.press("Enter");
  await expect(page.getByRole("status")).toContainText("Took snapshot data-postgres-1999-");
  expect(responses).toEqual([]);
  await expect(button(page, "Take snapshot")).toBeFocused();
  await page.goBack();
  await expect(page.getByRole("searchbox")).toHaveValue("postgres-1999");
});

test("the timeline has a volume's snapshots, backups and drills, and restores to a claim", async ({ page }) => {
  await serveFakeApi(page, 5);
  await page.route("**/api/v1/restores", (route) => route.fulfill({ json: {} }));
  await page.goto("/#/volumes/vol-pvc-1");
  const rows = region(page, "Timeline").locator("tbody tr");
  await expect(rows).toHaveCount(7);
  await expect(rows.last()).toContainText("Snapshot");
  await button(page, "Restore").first().click();
  await page.getByLabel("Restore into").selectOption("claim");
  const request = page.waitForRequest((each) => each.method() === "POST");
  await submit(page, "Restore");
  expect((await request).postDataJSON()).toMatchObject({ claim: "team-1/data-postgres-1-restored" });
  await button(page, "Drills 1").click();
  await expect(rows).toHaveText([/Drill: restore.*Passed/]);
});

test("the timeline shows what holds each point, and the claim's earlier volumes", async ({ page }) => {
  await serveFakeApi(page, 5);
  const until = "2030-01-02T12:00:00Z";
  const points = [
    {
      id: "snap-1",
      kind: "snapshot",
      volume: "vol-pvc-1",
      state: "discarded",
      holds: [{ reason: "daily", by: "recent", until }],
    },
    {
      id: "vol-old",
      kind: "trash",
      name: "pvc-old",
      volume: "vol-old",
      time: "2020-01-01T00:00:00Z",
      holds: [{ reason: "trash", until }],
    },
  ];
  await page.route("**/history", (route) => route.fulfill({ json: { forked: true, points } }));
  await page.goto("/#/volumes/vol-pvc-1");
  const timeline = region(page, "Timeline");
  await expect(timeline).toContainText("The history has forked");
  await expect(timeline.getByRole("row", { name: "A rewind has undone" })).toContainText("Daily (recent)until");
  await expect(timeline.locator("tbody tr").last()).toContainText("Volume in the trash");
  await timeline.scrollIntoViewIfNeeded();
  await screenshot(page, "timeline-holds");
});

test("operations show their progress, and can be cancelled", async ({ page }) => {
  await serveFakeApi(page, 10);
  await page.route("**/operations/rewind-0/cancel", (route) => route.fulfill({ status: 204 }));
  await page.goto("/#/operations");
  await expect(page.getByRole("progressbar")).toHaveAttribute("aria-valuenow", "25");
  await page.getByRole("row", { name: "pod db-0 to stop" }).getByRole("button", { name: "Cancel" }).click();
  await page.getByRole("button", { name: "Cancel the operation" }).click();
  await expect(page.getByRole("status")).toHaveText("Cancelled rewind-0");
});

test("a shared volume shows its server and clients", async ({ page }) => {
  await serveFakeApi(page, 1);
  const share = { clients: ["worker-1", "worker-2"], serving: true };
  const json = volume("pvc-0", ["worker-0"], { node: "worker-0", share });
  await page.route("**/api/v1/volumes/vol-pvc-0*", (route) => route.fulfill({ json }));
  await page.goto("/#/volumes/vol-pvc-0");
  await expect(region(page, "Details")).toContainText(/NFS server\s*worker-0\s*NFS clients\s*worker-1, worker-2/);
});

test("an outage marks data as stale, and an expired token asks for a new one", async ({ page }) => {
  await serveFakeApi(page, 2);
  await page.goto("/#token=secret");
  await expect(region(page, "Health")).toBeVisible();
  await page.route("**/api/**", (route) => route.abort());
  await expect(page.getByRole("alert")).toHaveText([/Cannot reach the controller.*Showing data from/]);
  await screenshot(page, "outage");
  await page.unroute("**/api/**");
  await expect(page.getByRole("alert")).toHaveCount(0);

  await page.route("**/api/v1/volumes?*", (route) => route.fulfill(problem(503, "store")));
  await navigate(page, "Volumes");
  await expect(page.getByRole("alert")).toContainText("The cause is store. Try again.");

  await page.route("**/api/**", (route) => route.fulfill(problem(401, "bad-token")));
  await expect(button(page, "Sign in")).toBeVisible();
});

test("nothing is deleted before the confirmation", async ({ page }) => {
  await serveFakeApi(page, 1);
  let deletions = 0;
  await page.route("**/snapshots/snap-0", (route) =>
    route.fulfill(++deletions === 1 ? problem(409, "in-progress") : problem(404, "not-found")),
  );
  await page.goto("/#/snapshots");
  await button(page, "Delete").click();
  await expect(button(page, "Cancel")).toBeFocused();
  await page.keyboard.press("Escape");
  await button(page, "Delete").click();
  expect(deletions).toBe(0);
  await submit(page, "Delete snapshot");
  await expect(page.getByRole("status")).toHaveText("Deleted snapshot nightly-0");
});

test("the chosen theme survives a reload", async ({ page }) => {
  await serveFakeApi(page, 0);
  await page.goto("/");
  await button(page, "Dark theme").click();
  await page.reload();
  await expect(page.locator("html")).toHaveCSS("color-scheme", "dark");
});

test("the overview shows what the production checklist lacks, with the remedy", async ({ page }) => {
  await serveFakeApi(page, 20);
  await page.goto("/");
  await expect(page.getByText("Volumes without a backup from the last 48 hours: 20.")).toBeVisible();
  await expect(page.getByText("give 'ashlar schedule set' its --target")).toBeVisible();
  await expect(page.getByText("Passed: replicas")).toBeVisible();
});
