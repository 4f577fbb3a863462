import { expect, test } from "vitest";
import { paginate, search, sortBy } from "./listing";

test("sorts numbers in names by value", () => {
  expect(sortBy(["node10", "node2"], (name) => name)).toEqual(["node2", "node10"]);
});

test("searches for every word, literally", () => {
  const find = (query: string) => search(["shop/db", "shop/web"], query, (name) => [name, undefined]);
  expect([" DB shop", ".*", ""].map(find)).toEqual([["shop/db"], [], ["shop/db", "shop/web"]]);
});

test("clamps the page", () => {
  expect([NaN, -1, 9].map((page) => paginate([1, 2, 3], page, 2).items)).toEqual([[1, 2], [1, 2], [3]]);
});
