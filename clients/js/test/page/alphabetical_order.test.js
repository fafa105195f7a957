// SPDX-License-Identifier: Apache-2.0
// DOC-11: the page sorts electors as the library does.

import assert from "node:assert/strict";
import { test } from "node:test";

import { inAlphabeticalOrder, listedName } from "../../trustee/page/alphabetical_order.js";

const IN_ORDER = [
  ...["Abel, Zoé", "Dabo, Yann", "d'Arc, Jeanne", "de Gaulle, Yvonne", "Éluard, Paul", "Le Gall, Anne", "Lebon, Marc"],
  ...["Łukasik, Ewa", "Madonna", "MARTIN, Émile", "Martin, Zoé", "Martin-Abel, Ada", "Martinez, Ada", "Zola, Ada"],
];

test("electors are sorted by last name, whatever its accents, case and apostrophes", () => {
  const people = [...IN_ORDER].reverse().map((listed, number) => {
    const [last, first] = listed.split(", ");
    return { voter: String(number), name: first ? `${first} ${last}` : last, lastName: first ? last : "" };
  });
  assert.deepEqual(inAlphabeticalOrder(people).map(listedName), IN_ORDER);
});

test("a last name from the server renames nobody", () => {
  assert.equal(listedName({ voter: "1", name: "Ada Zola", lastName: "Roy" }), "Ada Zola");
});
