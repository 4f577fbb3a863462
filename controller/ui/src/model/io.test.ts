import { expect, test } from "vitest";
import type { IoSample } from "../api/types";
import { sample } from "../testing/builders";
import { addSamples, type IoHistory, meanLatency } from "./io";

function writeIops(polls: IoSample[][], interval = 2) {
  const history = polls.reduce<IoHistory | undefined>(
    (last, samples, index) => addSamples(last, samples, index * interval),
    undefined,
  );
  return history?.points.map((point) => point.rates?.write.ops);
}

test("sums rates by each node's clock, without the lifetime total of a new volume", () => {
  expect(
    writeIops([
      [sample("a", 0, 0), sample("b", 50, 0)],
      [sample("a", 1, 10), sample("b", 54, 8), sample("new", 1, 999)],
    ]),
  ).toEqual([undefined, 12]);
});

test("a cached sample keeps the rate", () => {
  expect(writeIops([[sample("a", 0, 0)], [sample("a", 1, 10)], [sample("a", 1, 10)]])).toEqual([undefined, 10, 10]);
});

test.each([
  ["a restart", sample("a", 11, 5), 2],
  ["a reboot", sample("a", 1, 5), 2],
  ["a failover", sample("a", 11, 500, { node: "b" }), 2],
  ["a pause in polling", sample("a", 70, 500), 60],
])("%s leaves a gap", (_, next, interval) => {
  expect(writeIops([[sample("a", 10, 100)], [next]], interval)).toEqual([undefined, undefined]);
});

test("keeps five minutes", () => {
  expect(writeIops(Array(400).fill([]))).toEqual(Array(150).fill(0));
});

test("an idle volume has no latency", () => {
  expect([0, 4].map((ops) => meanLatency({ ops, bytes: 0, nanos: ops * 25 }))).toEqual([null, 25]);
});
