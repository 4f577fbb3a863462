// The requests that dialogs send, and their safeguards, against a fake API at phone width.
import { readFileSync } from "node:fs";
import { expect, type Page } from "@playwright/test";
import { GIB, node, volume } from "../src/testing/builders";
import { problem, serveFakeApi } from "./fakeApi";
import { file } from "./fakeBackups";
import { button, screenshot, submit, test } from "./fixtures";

test.use({ baseURL: "https://ashlar.test", viewport: { width: 390, height: 900 } });

/** Serves more objects by path, and accepts every change. Returns the changes as they arrive. */
async function open(page: Page, address: string, objects: Record<string, object> = {}): Promise<string[]> {
  const changes: string[] = [];
  await serveFakeApi(page, 5);
  await page.route("**/api/v1/**", (route, request) => {
    const { pathname, search } = new URL(request.url().replace("/api/v1", ""));
    const json = objects[pathname];
    if (request.method() === "GET") return json ? route.fulfill({ json }) : route.fallback();
    changes.push(`${request.method()} ${pathname}${search} ${request.postData() ?? ""}`.trim());
    return route.fulfill({ json: json ?? {} });
  });
  await page.goto(`/#/${address}`);
  return changes;
}

const submitButton = (page: Page) => page.locator("dialog [type=submit]");

async function confirm(page: Page, typed?: string) {
  if (typed) {
    await expect(submitButton(page)).toBeDisabled();
    await page.getByLabel("to confirm").fill(typed);
  }
  expect(await page.getByRole("dialog").evaluate((it) => it.scrollWidth - it.clientWidth)).toBe(0);
  await submitButton(page).click();
  await expect(page.getByRole("dialog")).toBeHidden();
}

const checklist = (...ids: string[]) => ({ items: [{ name: "trash", volumes: ids.map((id) => ({ id })) }] });

function statusWith(commands: string[]) {
  const actions = commands.map((command) => {
    const [noun, verb, ...words] = command.split(" ");
    return { verb: `${noun} ${verb}`, arguments: words, command: `ashlar ${command}`, warning: "" };
  });
  return {
    health: "critical",
    summary: "Data is at risk",
    volumes: { total: 0, byState: {} },
    nodes: { total: 1, reachable: 1 },
    capacity: { totalBytes: 0, freeBytes: 0, provisionedBytes: 0 },
    findings: [
      { severity: "critical", code: "Test", message: "A fault", remedy: "", command: "", volumes: [], actions },
    ],
  };
}

/** The command, its button, the expected request, and the text to confirm with. */
const REMEDIES: [string, string, string, string?][] = [
  [
    "backup create again --volume vol-a --target far",
    "Back up again",
    'POST /backups {"name":"again","target":"far","volumes":["vol-a"]}',
  ],
  ["backup delete bak", "Delete backup", "DELETE /backups/bak", "nightly"],
  ["backup promote vol-a --force", "Use again", 'POST /restores/vol-a/promote {"force":true}'],
  ["backup restore bak --claim a/b --replace", "Restore backup", 'POST /replacements {"backup":"bak","claim":"a/b"}'],
  ["backup verify bak", "Verify backup", "POST /backups/bak/verify"],
  ["disk drain --node n d1", "Drain disk", 'PATCH /nodes/n/disks/d1 {"draining":true}'],
  ["disk remove --node n d1", "Remove disk", "DELETE /nodes/n/disks/d1", "remove"],
  ["node adopt n --on m", "Adopt the disks of n", 'POST /nodes/n/adoption {"node":"m"}', "n"],
  ["schedule delete s", "Remove schedule", "DELETE /schedules/s"],
  ["schedule retry s", "Retry schedule", "POST /schedules/s/retry"],
  ["cluster recover", "Recover volumes", 'POST /recovery {"volumes":["vol-a"]}'],
  ["node delete n", "Remove n", "DELETE /nodes/n", "n"],
  ["node drain n", "Drain n", 'PATCH /nodes/n {"scheduling":"draining"}'],
  ["node uncordon n", "Uncordon n", 'PATCH /nodes/n {"scheduling":"active"}'],
  ["operation cancel op --force", "Cancel operation", "POST /operations/op/cancel?force=true", "force"],
  ["trash purge vol-a --snapshots", "Purge", "DELETE /trash/vol-a?snapshots=true", "a"],
  ["volume acknowledge-loss vol-a", "Acknowledge loss", "POST /volumes/vol-a/acknowledge-loss"],
  ["volume detach vol-a --node n --force", "Detach", "DELETE /volumes/vol-a/attachments/n?force=true"],
  ["volume salvage vol-a m", "Salvage", 'PATCH /volumes/vol-a {"promote":"m","userIsGone":false}', "a"],
  ["volume rollback vol-a snap", "Roll back", 'PATCH /volumes/vol-a {"rollbackTo":"snap"}', "a"],
  ["volume delete vol-a", "Delete volume", "DELETE /volumes/vol-a", "a"],
];

test("each remedy's button does what its command does", async ({ page }) => {
  const changes = await open(page, "", {
    "/status": statusWith([...REMEDIES.map(([command]) => command), "disk add --node n --class ssd DEVICE"]),
    "/recovery": {
      absentNodes: [],
      volumes: [
        { id: "vol-a", state: "ready", detail: "" },
        { id: "vol-b", state: "at-risk", detail: "" },
      ],
    },
    "/backup-targets": {
      items: ["near", "far"].map((name) => ({ name, spec: { url: "s3://b" }, state: "available", message: "" })),
    },
    "/backups/bak": { id: "bak", name: "nightly", target: "far", volumeName: "a", claim: "" },
    "/disks": { items: [{ id: "d1", node: "n", path: "/dev/sda", state: "failed" }] },
    "/nodes/n": node("n"),
    "/operations/op": { id: "op", kind: "rollback" },
    "/trash/vol-a": { id: "vol-a", name: "a", snapshots: 1 },
    "/volumes/vol-a": volume("a", ["n"]),
  });
  await button(page, "Add a disk to n").click();
  await page.getByLabel("Path").fill("/dev/sdb");
  await confirm(page);
  expect(changes.splice(0)).toEqual([
    'POST /nodes/n/disks {"path":"/dev/sdb","sizeBytes":0,"erase":false,"diskClass":"ssd"}',
  ]);
  for (const [, label, request, typed] of REMEDIES) {
    await button(page, label).click();
    await confirm(page, typed);
    expect(changes.splice(0)).toEqual([request]);
    await page.goto("/#/"); // some dialogs lead to their result
  }
});

test("a remedy that gives up data is a step away", async ({ page }) => {
  const status = statusWith(["volume delete vol-a", "node drain n"]);
  const [deletion] = status.findings[0]?.actions ?? [];
  Object.assign(deletion ?? {}, { warning: "Only if no replica can return." });
  await open(page, "", { "/status": status });
  await expect(button(page, "Drain n")).toBeVisible();
  await expect(button(page, "Delete volume")).toBeHidden();
  await page.getByText("Last resorts").click();
  await expect(button(page, "Delete volume")).toBeVisible();
});

test("a remedy that is unknown, outdated or up to Kubernetes says so", async ({ page }) => {
  await open(page, "", { "/status": statusWith(["volume mend a", "trash purge gone", "volume delete vol-pvc-1"]) });
  await expect(page.getByText("ashlar volume mend a")).toBeVisible();
  await button(page, "Purge").click();
  await expect(page.getByRole("status")).toContainText("not-found");
  await button(page, "Delete volume").click();
  await expect(page.getByRole("dialog")).toContainText("kubectl -n team-1 delete pvc data-postgres-1");
  await expect(submitButton(page)).toBeDisabled();
});

test("a deletion says whether it is final", async ({ page }) => {
  const objects: Record<string, object> = { "/volumes/vol-a": volume("a", ["n"]) };
  await open(page, "volumes/vol-a", objects);
  for (const [more, text] of [
    [{}, "Treat this deletion as final"],
    [{ "/checklist": checklist("vol-a") }, "This deletion is final"],
    [{ "/checklist": checklist("vol-b") }, "This deletion can be undone"],
    [{ "/restores": { items: [{ volumeId: "vol-a", state: "standby" }] } }, "Treat this deletion as final"],
  ] as const) {
    Object.assign(objects, more);
    await button(page, "Delete volume").click();
    await expect(page.getByRole("dialog")).toContainText(text);
    await submit(page, "Cancel");
  }
});

test("a failed disk is replaced, and a dead node with replicas is not removed", async ({ page }) => {
  const changes = await open(page, "nodes");
  await page.getByRole("article", { name: "worker-2" }).getByRole("button", { name: "Manage disks" }).click();
  await screenshot(page, "action-disks");
  await button(page, "Add disk").click();
  await page.getByLabel("Path").fill("/pool");
  await page.getByLabel("Kind").selectOption("erase");
  await expect(submitButton(page)).toBeDisabled();
  await page.getByLabel("to confirm").fill("era");
  await screenshot(page, "action-add-disk");
  await page.getByLabel("Kind").selectOption("file");
  await page.getByLabel("Size").fill("1");
  await confirm(page);
  await button(page, "Remove disk").click();
  await confirm(page, "remove");
  await button(page, "Drain disk").click();
  await confirm(page);
  expect(changes).toEqual([
    `POST /nodes/worker-2/disks {"path":"/pool","sizeBytes":${GIB},"erase":false}`,
    "DELETE /nodes/worker-2/disks/21",
    'PATCH /nodes/worker-2/disks/20 {"draining":true}',
  ]);
  await button(page, "Remove node").click();
  await expect(page.getByRole("dialog")).toContainText("still has 666 replicas");
  await expect(submitButton(page)).toBeDisabled();
});

test("a volume on a dead node is detached and salvaged", async ({ page }) => {
  const changes = await open(page, "volumes/vol-a", {
    "/volumes/vol-a": volume("a", [], {
      replicas: 1,
      node: "worker-4",
      copies: [
        { node: "worker-4", state: "in-sync", reachable: false },
        { node: "worker-1", state: "outdated" },
      ],
    }),
  });
  await button(page, "Detach").click();
  await confirm(page);
  await button(page, "Salvage").click();
  await page.getByLabel("permanently off").check();
  await screenshot(page, "action-salvage");
  await confirm(page, "a");
  expect(changes).toEqual([
    "DELETE /volumes/vol-a/attachments/worker-4?force=true",
    'PATCH /volumes/vol-a {"promote":"worker-1","userIsGone":true}',
  ]);
});

test("a standby is created and promoted, and a demotion is cancelled", async ({ page }) => {
  const changes = await open(page, "backups");
  await button(page, "Restore").first().click();
  await page.getByLabel("As a standby").check();
  await confirm(page);
  await button(page, "Promote").click();
  await page.getByLabel("Mode").selectOption("now");
  await screenshot(page, "action-promote");
  await confirm(page);
  await button(page, "Use again").click();
  await confirm(page);
  expect(changes).toEqual([
    expect.stringMatching(/^POST \/restores .*"standby":true/),
    'POST /restores/vol-pvc-0/promote {"now":true,"switchover":false}',
    "POST /restores/vol-pvc-1/cancel-demotion",
  ]);
});

test("a mirror is failed over, and made a standby", async ({ page }) => {
  const changes = await open(page, "backups");
  await button(page, "Fail over").click();
  await page.getByLabel("Mode").selectOption("now");
  await screenshot(page, "action-fail-over");
  await confirm(page);
  await button(page, "Make standby").click();
  await page.getByLabel("The other cluster has failed over").check();
  await confirm(page);
  expect(changes).toEqual([
    'POST /mirrors/shop/promote {"now":true,"switchover":false,"partial":false}',
    'POST /mirrors/shop/demote {"resync":true}',
  ]);
});

test("a namespace is restored only by a current plan without open decisions", async ({ page }) => {
  const claims = ["backup", "trash", "keep", "blocked"].map((action, index) => ({
    name: `db-${index}`,
    action,
    source: `id-${index}`,
    storageClass: "fast",
    message: "",
    pods: [],
    downloadBytes: 0,
  }));
  const changes = await open(page, "backups", { "/restore-plans": { claims, warnings: [], fingerprint: "f" } });
  await button(page, "Restore a namespace").click();
  await page.getByRole("textbox").first().fill("shop");
  await submit(page, "Show plan");
  await expect(page.getByRole("dialog")).toContainText("Needs a decision");
  await expect(submitButton(page)).toBeDisabled();
  await screenshot(page, "action-namespace");
  claims.pop();
  await page.getByText("More settings").click();
  await page.getByLabel("Exclude claims").fill("db-3");
  await expect(page.getByRole("dialog")).not.toContainText("db-0");
  await page.route("**/restore-runs", (route) => route.fulfill(problem(409, "exhausted")));
  await submit(page, "Show plan");
  await submit(page, "Restore claims");
  await expect(page.getByRole("alert")).toContainText("exhausted");
  await page.unroute("**/restore-runs");
  await submit(page, "Show plan");
  await confirm(page);
  expect(changes.slice(2)).toEqual([
    'POST /restore-plans {"namespace":"shop","exclude":["db-3"],"backupsOnly":false}',
    'POST /restore-runs {"request":{"namespace":"shop","exclude":["db-3"],"backupsOnly":false},"fingerprint":"f"}',
  ]);
});

test("a backup's file is downloaded completely or not at all", async ({ page }) => {
  const content = Buffer.from([0, 255, 128, 10, 65]);
  const wanted = file("100%25%20a+b.bin");
  let available = 3;
  await serveFakeApi(page, 5);
  await page.route("**/files", (route, request) => {
    const { path, after, offset, keySecret } = request.postDataJSON();
    if (!keySecret) return route.fulfill(problem(409, "no-key"));
    if (path === "/caf%E9")
      return route.fulfill({ json: { entries: [after === "0" ? wanted : file("0")], more: !after } });
    if (path !== `/caf%E9/${wanted.name}`) return route.fallback();
    return route.fulfill({
      json: { file: wanted, data: content.subarray(offset, Math.min(offset + 2, available)).toString("base64") },
    });
  });
  await page.goto("/#/backups");
  await page.getByRole("link", { name: "Files" }).first().click();
  await expect(page.getByRole("alert")).toContainText("no-key");
  await page.getByLabel("Key secret").fill("key");
  await button(page, "Use key").click();
  await expect(page.getByRole("table")).toContainText("backup-1 '/it'\\''s large' . --key-secret key");
  await page.getByRole("link", { name: "caf" }).click();
  await button(page, "Load more").click();
  const download = page.getByRole("row", { name: "100% a+b.bin" }).getByRole("button", { name: "Download" });
  const saved = page.waitForEvent("download");
  await download.click();
  await expect(page.getByRole("alert")).toContainText("after 3 of 5 bytes");
  available = content.length;
  await download.click();
  expect(readFileSync(await (await saved).path())).toEqual(content);
});

test("an action on many volumes skips hidden ones, and retries only its failures", async ({ page }) => {
  const items = ["db1", "db2", "web"].map((name) => volume(name, ["m", "n"]));
  const changes = await open(page, "volumes", { "/volumes": { items }, "/checklist": checklist("vol-db2") });
  await button(page, "Select all 3").click();
  await page.getByRole("searchbox").fill("db");
  await screenshot(page, "action-selection");
  await page.route("**/vol-db1", (route) => route.fulfill(problem(409, "wrong-state")), { times: 1 });
  await button(page, "Delete").click();
  await page.getByLabel("to confirm").fill("delete 2");
  await submit(page, "Delete");
  await expect(page.getByRole("dialog")).toContainText(/final for db2.*db1: .*wrong-state.*1 of 2 volumes failed/);
  await screenshot(page, "action-bulk");
  await confirm(page);
  expect(changes.splice(0)).toEqual(["DELETE /volumes/vol-db2", "DELETE /volumes/vol-db1"]);

  await page.getByLabel("Select db2").uncheck();
  await button(page, "Change replicas").click();
  await page.getByRole("combobox").selectOption("0");
  await confirm(page, "reduce");
  for (const verb of ["Take snapshots", "Back up", "Demote"]) {
    await button(page, verb).click();
    await confirm(page);
  }
  expect(changes.map((it) => it.replace(/\d{8}-\d{6}/, "TIME"))).toEqual([
    'PATCH /volumes/vol-db1 {"parameters":{"ashlar.io/replicas":"0"}}',
    'POST /snapshots {"name":"db1-TIME-voldb1","volume":"vol-db1"}',
    'POST /backups {"name":"db1-TIME-voldb1","target":"offsite","volumes":["vol-db1"]}',
    'POST /demotions {"volumes":["vol-db1"]}',
  ]);
});
