import { expect, test } from "vitest";
import { href, parseRoute } from "./route";

test("any text survives a round trip, and no address throws", () => {
  const alphabet = "/?#%&=+ <é\na1";
  let seed = 1;
  const random = (bound: number) => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed % bound;
  };
  for (let round = 0; round < 500; round++) {
    const text = Array.from({ length: 1 + random(8) }, () => alphabet[random(alphabet.length)]).join("");
    expect(parseRoute(href("volumes", text, { q: text }))).toEqual({ page: "volumes", id: text, params: { q: text } });
    expect(parseRoute(`#/volumes/${text}`).page).toBe("volumes");
  }
});
