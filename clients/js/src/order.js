// SPDX-License-Identifier: Apache-2.0
// The order in which a voter sees the names (MAN-23). Answers name options by id, so it never enters a ballot.

const RULES_FOR_PEOPLE = ["most-votes", "ranking", "judgment"];
/** An option with more candidates than a pair is a list. */
const PAIR = 2;
const WORDS = 2 ** 32;

/** Return a whole number below `limit`, each as likely as any other. @param {number} limit */
function randomBelow(limit) {
  for (;;) {
    const [word] = crypto.getRandomValues(new Uint32Array(1));
    if (word < WORDS - (WORDS % limit)) return word % limit; // the words above would favour small numbers
  }
}

/**
 * Return `kept` if it is an order of these ids, and otherwise a new order, by a Fisher-Yates shuffle.
 *
 * @param {readonly string[]} ids
 * @param {unknown} [kept] Unchecked. Whatever it holds besides `ids` is passed over.
 * @returns {string[]}
 */
export function randomOrder(ids, kept) {
  const earlier = [...new Set(Array.isArray(kept) ? kept : [])].filter((id) => ids.includes(id));
  if (earlier.length === ids.length) return earlier;
  const order = [...ids];
  for (let last = order.length - 1; last > 0; last--) {
    const other = randomBelow(last + 1);
    [order[last], order[other]] = [order[other], order[last]];
  }
  return order;
}

/**
 * Return a question's options in the order in which to show them to one voter.
 *
 * With `manifest.shuffled_names`, people come in a new random order at each call, and then "None of the above".
 * Anything else keeps the sealed order.
 *
 * Spec: MAN-23
 *
 * @param {import("./kinds.js").Manifest} manifest
 * @param {import("./kinds.js").Question} question It is not changed.
 * @param {readonly string[] | null} [kept] The ids of an earlier result, to show this voter the same order again.
 * @returns {import("./kinds.js").BallotList[]}
 */
export function optionsToShow(manifest, { options, result, drawing }, kept) {
  const isOfPeople = RULES_FOR_PEOPLE.includes(result.rule) && options.every(({ candidates }) => candidates.length <= PAIR);
  if (!manifest.shuffled_names || !isOfPeople || drawing?.length) return [...options];
  const people = options.filter(({ candidates }) => candidates.length > 0);
  const order = randomOrder(people.map(({ id }) => id), kept); // prettier-ignore
  people.sort((one, other) => order.indexOf(one.id) - order.indexOf(other.id));
  return [...people, ...options.filter(({ candidates }) => candidates.length === 0)];
}
