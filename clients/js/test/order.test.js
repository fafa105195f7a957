// SPDX-License-Identifier: Apache-2.0
// The order in which a voter sees the names (MAN-23).

import assert from "node:assert/strict";
import { test } from "node:test";

import { optionsToShow } from "../src/index.js";
import { randomOrder } from "../src/order.js";

const SHUFFLED = { shuffled_names: true };
/** Options a, b, c, … with this many candidates each. */
const question = (rule, sizes, drawing = []) => ({
  result: { rule },
  drawing,
  options: Object.freeze(sizes.map((size, i) => ({ id: "abcdef"[i], candidates: Array(size).fill({}) }))),
});
const shown = (...given) => optionsToShow(...given).map(({ id }) => id).join(""); // prettier-ignore

/** Let the generator give these words, and then zeros. */
function draws(t, ...words) {
  t.mock.method(crypto, "getRandomValues", (array) => array.fill(words.shift() ?? 0));
  return words;
}

test("each order comes from exactly one sequence of draws", (t) => {
  const words = draws(t);
  const orders = new Set();
  for (let n = 0; n < 24; n++) {
    words.push(n % 4, Math.floor(n / 4) % 3, Math.floor(n / 12));
    orders.add(randomOrder([..."abcd"]).join(""));
  }
  assert.equal(orders.size, 24);
});

test("a word that would favour small numbers is drawn again", (t) => {
  draws(t, 2 ** 32 - 1, 2, 1);
  assert.deepEqual(randomOrder([..."abc"]), [..."abc"]);
});

test("people and pairs are shuffled, and None of the above comes last", (t) => {
  draws(t);
  for (const rule of ["most-votes", "ranking", "judgment"]) assert.equal(shown(SHUFFLED, question(rule, [1, 0, 2, 1])), "cdab");
});

test("lists, answers, proposals, drawn orders and other elections keep the sealed order", (t) => {
  draws(t);
  const kept = [["seats", [1, 1]], ["most-votes", [3, 1]], ["answer", [0, 0]], ["counts", [1, 1]], ["ranking", [0, 0]], ["ranking", [1, 1], [{}]]]; // prettier-ignore
  for (const one of kept) assert.equal(shown(SHUFFLED, question(...one), ["b", "a"]), "ab");
  assert.equal(shown({}, question("ranking", [1, 1]), ["b", "a"]), "ab");
});

test("an earlier order is shown again, unless it is not one of these people", (t) => {
  draws(t);
  const board = question("most-votes", [1, 0, 1, 1]);
  assert.equal(shown(SHUFFLED, board, [..."dcab"]), "dcab");
  assert.equal(shown(SHUFFLED, board, [..."bdca"]), "dcab");
  for (const wrong of [null, "dca", {}, [..."dc"], [..."ddc"], [..."dcx"]]) assert.equal(shown(SHUFFLED, board, wrong), "cdab");
});
