// SPDX-License-Identifier: Apache-2.0
// Putting options in order, best first. Equal ones share a tier, in the order of the ballot (RNK-6 to RNK-8).

import { total } from "../kinds.js";

/** @template T @param {T[]} items @param {(a: T, b: T) => number} order Negative if `a` goes first. */
export function inTiers(items, order) {
  /** @type {T[][]} */
  const tiers = [];
  for (const item of [...items].sort(order)) {
    const last = tiers.at(-1);
    if (last && order(last[0], item) === 0) last.push(item);
    else tiers.push([item]);
  }
  return tiers;
}

/** Spec: SEA-17, RNK-7. @param {number[]} scores */
export const scoreOrder = (scores) => inTiers([...scores.keys()], (i, j) => scores[j] - scores[i]);

/** Spec: RNK-6. @param {number[][]} table Pairwise. */
export function schulzeOrder(table) {
  const options = [...table.keys()];
  const isStronger = (/** @type {number[]} */ a, /** @type {number[]} */ b) => (a[0] - b[0] || b[1] - a[1]) > 0;
  // A strength is the votes for and against. Every defeat has a vote for it, so [0, 0] stands for no path.
  const paths = table.map((row, i) => row.map((votes, j) => (votes > table[j][i] ? [votes, table[j][i]] : [0, 0])));
  for (const via of options)
    for (const i of options)
      for (const j of options) {
        const weakest = isStronger(paths[i][via], paths[via][j]) ? paths[via][j] : paths[i][via];
        if (isStronger(weakest, paths[i][j])) paths[i][j] = weakest;
      }
  const tiers = [];
  const remaining = new Set(options);
  while (remaining.size > 0) {
    const tier = [...remaining].filter((i, _, others) => !others.some((j) => isStronger(paths[j][i], paths[i][j])));
    for (const option of tier) remaining.delete(option);
    tiers.push(tier);
  }
  return tiers;
}

/** @param {number[]} profile Votes for each grade, best first. */
const runningTotals = (profile) => profile.map((_, grade) => total(profile.slice(0, grade + 1)));

/** @param {number[]} profile @param {number} vote Its number, from 1 for the best. */
const gradeOf = (profile, vote) => runningTotals(profile).findIndex((votes) => votes >= vote);

/** @param {number[]} profile */
const middleVote = (profile) => Math.floor(total(profile) / 2) + 1;

/** Return the median grade's index, or -1 without votes. Spec: SEA-18. @param {number[]} profile */
export const medianGrade = (profile) => gradeOf(profile, middleVote(profile));

/** Spec: RNK-8. @param {number[][]} table Of merit profiles. */
export const judgmentOrder = (table) => inTiers([...table.keys()], (i, j) => compareProfiles(table[i], table[j]));

/** Only the middle vote and those beside a boundary between grades can be the first to differ. @param {number[]} a @param {number[]} b */
function compareProfiles(a, b) {
  const valid = BigInt(total(a));
  const squaredDistance = (/** @type {number} */ vote) => (4n * BigInt(vote) - 2n * valid - 3n) ** 2n;
  const besideBoundaries = [a, b].flatMap(runningTotals).flatMap((vote) => [vote, vote + 1]);
  const differing = [middleVote(a), ...besideBoundaries].filter((vote) => gradeOf(a, vote) !== gradeOf(b, vote));
  const [first] = differing.sort((one, other) => Number(squaredDistance(one) - squaredDistance(other)));
  return first === undefined ? 0 : gradeOf(a, first) - gradeOf(b, first);
}
