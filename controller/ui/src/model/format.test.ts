import { expect, test } from "vitest";
import { age, bytes, latency, percent, sentence } from "./format";

test("picks the unit after rounding", () => {
  expect([0, 1023, 1536, 2 ** 20 - 1, 2 ** 60].map(bytes)).toEqual(["0 B", "1,023 B", "1.5 KiB", "1 MiB", "1,024 PiB"]);
  expect([250_000, 999_900, 2.5e9].map(latency)).toEqual(["250 µs", "1 ms", "2.5 s"]);
});

test("only complete is 100%", () => {
  expect([percent(999, 1000), percent(29, 100), percent(0, 0)]).toEqual(["99%", "29%", "0%"]);
});

test("ages tolerate clock skew", () => {
  expect([-60, 45, 600, 259_200].map((seconds) => age("1970-01-01T00:00:00Z", seconds * 1000))).toEqual([
    "just now",
    "45 s ago",
    "10 min ago",
    "3 days ago",
  ]);
});

test("sentences keep the case of names", () => {
  expect(["add a disk", "node1 is full.", "Run:", ""].map(sentence)).toEqual([
    "Add a disk.",
    "node1 is full.",
    "Run:",
    "",
  ]);
});
