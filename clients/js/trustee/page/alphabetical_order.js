// SPDX-License-Identifier: Apache-2.0
// How the printed list names and sorts electors, as `office/documents/alphabetical_order.py` does (DOC-11).

import { plainWords } from "../verify/roll-file.js";

/** @typedef {{ voter: string, name: string, lastName: string }} Person */

/** Unicode does not take these letters apart. An apostrophe does not end a word. @type {Record<string, string>} */
const PLAIN = { ø: "o", ł: "l", đ: "d", ð: "d", ħ: "h", ı: "i", œ: "oe", æ: "ae", ß: "ss", "'": "", "’": "", ʼ: "" };

/** Only the whole name can be checked against the roll, so a last name counts only if it is the end of that. @param {Person} person */
const nameParts = ({ name, lastName }) => (lastName && name.endsWith(` ${lastName}`) ? [lastName, name.slice(0, -lastName.length - 1)] : [name]);

/** @param {string} text */
const plain = (text) => plainWords(Array.from(text.toLowerCase(), (letter) => PLAIN[letter] ?? letter).join("")).join(" ");

/** @param {string} one @param {string} other */
const compare = (one, other) => Number(one > other) - Number(one < other);

/** Return "Last, First" if the last name is known, and otherwise the name on the roll. @param {Person} person */
export const listedName = (person) => nameParts(person).join(", ");

/**
 * Return people sorted by last name, then by first name, then by number (9 before 10).
 *
 * @template {Person} T
 * @param {T[]} people
 */
export function inAlphabeticalOrder(people) {
  const keyed = people.map((person) => {
    const [last, first = ""] = nameParts(person).map(plain);
    return { person, last, first, id: person.voter };
  });
  keyed.sort((a, b) => compare(a.last, b.last) || compare(a.first, b.first) || a.id.length - b.id.length || compare(a.id, b.id));
  return keyed.map(({ person }) => person);
}
