import { expect, test } from "vitest";
import type { Replica, Volume } from "../api/types";
import { volume } from "../testing/builders";
import { impactOf } from "./whatIf";

const withSecond = (second: Omit<Replica, "node">): Partial<Volume> => ({
  copies: [
    { node: "a", state: "in-sync" },
    { node: "b", ...second },
  ],
});

// Each letter is a node.
test.each<[string, string, Partial<Volume>, string, string | undefined]>([
  ["the only replica", "a", {}, "a", "offline"],
  ["one of two", "ab", {}, "a", "degraded"],
  ["one of two in hard mode", "ab", { copiesToWrite: 2 }, "a", "blocked"],
  ["two of three", "abc", {}, "ab", "blocked"],
  ["two of three in alwayson mode", "abc", { copiesToWrite: 1 }, "ab", "degraded"],
  ["the source of a resync", "ab", withSecond({ state: "syncing" }), "a", "offline"],
  ["the last reachable replica", "ab", withSecond({ state: "in-sync", reachable: false }), "a", "offline"],
  ["a surplus replica", "abc", { replicas: 1 }, "c", "intact"],
  ["only the attached node", "ab", { node: "c" }, "c", "intact"],
  ["an unrelated node", "ab", {}, "c", undefined],
  ["a volume that is being deleted", "a", { state: "Deleting" }, "a", undefined],
  ["two of three that hold only snapshots", "abc", { state: "Deleted" }, "ab", "degraded"],
])("losing %s", (_, nodes, changes, failed, outcome) => {
  expect(impactOf([volume("v", [...nodes], changes)], new Set(failed))[0]?.outcome).toBe(outcome);
});

test("lists the worst first, and notes failovers", () => {
  const volumes = [volume("safe", ["a", "b"], { node: "a" }), volume("single", ["a"], { node: "b" })];
  expect(impactOf(volumes, new Set("a"))).toMatchObject([
    { survivors: 0, losesAttachment: false },
    { survivors: 1, losesAttachment: true },
  ]);
});
