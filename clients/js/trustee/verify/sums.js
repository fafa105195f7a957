// SPDX-License-Identifier: Apache-2.0
// Which counting units are opened together, and their sums, from the verified ballots alone (SUM-1, SUM-2, WGT-6).

import { total } from "./kinds.js";

/** @typedef {import("./ballots.js").UnitTotal} UnitTotal */
/** @typedef {import("./index.js").Sum} Sum */
/** @typedef {Pick<import("./manifest.js").Unit, "id" | "merge_into">} Unit */

/** Return the names of a group's sums. @param {import("../../src/questions.js").Plan} plan @param {string} unit Its first. */
export const sumNames = (plan, unit) => plan.sums.map((_, i) => (i ? `${unit}.${i + 1}` : unit));

/**
 * Return the number of ballots of each weight that occurs in some units.
 *
 * @param {string[]} ids
 * @param {Map<string, Pick<UnitTotal, "byWeight">>} totals
 * @returns {number[]}
 */
function ballotsByWeight(ids, totals) {
  const numbers = new Map();
  for (const id of ids) for (const [weight, ballots] of totals.get(id)?.byWeight ?? []) numbers.set(weight, (numbers.get(weight) ?? 0) + ballots);
  return [...numbers.values()];
}

/**
 * Return the groups of a contest, each as the ids of its units; none if the contest is withheld.
 *
 * Spec: SUM-2, WGT-6
 *
 * @param {Unit[]} units In the order of the plan.
 * @param {Map<string, Pick<UnitTotal, "byWeight">>} totals
 * @param {{ minimum: number, sealsWeights: boolean, acceptSmall: boolean }} rules
 */
export function groupsOf(units, totals, { minimum, sealsWeights, acceptSmall }) {
  const ballotsOf = (/** @type {Unit[]} */ group) => ballotsByWeight(group.map((unit) => unit.id), totals);
  const isSmall = (/** @type {Unit[]} */ group) => {
    const numbers = ballotsOf(group);
    return total(numbers) < minimum || (sealsWeights && numbers.some((ballots) => ballots < minimum));
  };
  let groups = units.map((unit) => [unit]);
  for (let small; groups.length > 1 && (small = groups.find(isSmall)); ) {
    const own = new Set(small.map((unit) => unit.id));
    const target = small.find((unit) => unit.merge_into && !own.has(unit.merge_into))?.merge_into;
    const others = groups.filter((group) => !own.has(group[0].id));
    const absorbing = others.find((group) => group.some((unit) => unit.id === target)) ?? others[0];
    const merged = units.filter((unit) => own.has(unit.id) || absorbing.includes(unit));
    groups = [merged, ...others.filter((group) => group !== absorbing)].sort((a, b) => units.indexOf(a[0]) - units.indexOf(b[0]));
  }
  const isWithheld = !acceptSmall && groups.some((group) => isSmall(group) && ballotsOf(group).length > 0);
  return isWithheld ? [] : groups.map((group) => group.map((unit) => unit.id));
}

/**
 * @param {import("./manifest.js").Manifest} manifest
 * @param {import("./manifest.js").Counting} counting
 * @param {Map<string, UnitTotal>} totals
 */
export const groupsOfContest = (manifest, { contest, units }, totals) =>
  groupsOf(units, totals, { minimum: manifest.counting.minimum, sealsWeights: manifest.version > 1, acceptSmall: contest.accept_small });

/**
 * Return the least number of ballots of one weight in a group that is opened, or 0 if no ballot is in any.
 *
 * @param {import("./manifest.js").Manifest} manifest
 * @param {import("./manifest.js").Counting} counting
 * @param {Map<string, UnitTotal>} totals
 */
export function fewestOpened(manifest, counting, totals) {
  const numbers = groupsOfContest(manifest, counting, totals).flatMap((group) => ballotsByWeight(group, totals));
  return numbers.length ? numbers.reduce((least, ballots) => Math.min(least, ballots)) : 0;
}

/**
 * Compute every sum that is opened, including those without ballots, in the order of contests, groups and plan.
 *
 * Spec: SUM-1
 *
 * @param {import("./setup.js").Setup} setup
 * @param {Map<string, UnitTotal>} totals
 * @param {import("./index.js").Context} context
 * @returns {Promise<Sum[]>}
 */
export async function computeSums({ manifest, countings, election: { key } }, totals, { pool, signal }) {
  const planned = countings.flatMap((counting) =>
    groupsOfContest(manifest, counting, totals).flatMap((units) => {
      const { plan, version, contest } = counting;
      const cast = units.flatMap((unit) => totals.get(unit) ?? []);
      const productOf = (/** @type {number} */ k) => cast.reduce((x, { products }) => (x * (products[k - 1] ?? 1n)) % key.square, 1n);
      const [ballots, weight] = [total(cast.map((unit) => unit.ballots)), total(cast.map((unit) => unit.weight))];
      return sumNames(plan, units[0]).map((name, i) => ({
        sum: { name, version, contest: contest.id, units, ballots, weight },
        terms: [...plan.sums[i].form].map(([k, multiple]) => [productOf(k), multiple]),
      }));
    }),
  );
  const ciphertexts = await pool.map("multiplyPowers", planned.map(({ terms }) => [terms, key.n]), { signal });
  return planned.map(({ sum }, i) => ({ ...sum, ciphertext: ciphertexts[i] }));
}
