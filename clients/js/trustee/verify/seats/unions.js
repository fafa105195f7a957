// SPDX-License-Identifier: Apache-2.0
// Each trade union's share of the lists' ballots (SEA-11).

import { total } from "../kinds.js";
import { fraction, published, sum } from "./fractions.js";

/** @param {import("../../../src/kinds.js").BallotList[]} lists @param {number[]} ballots @param {number} version Of the manifest. */
export function votesOfUnions(lists, ballots, version) {
  /** @type {Map<string, import("./fractions.js").Fraction>} */
  const votes = new Map();
  for (const [i, list] of lists.entries()) {
    const isSeparate = version >= 3 && lists.some((other) => other !== list && other.unions.length === 0 && other.affiliation === list.affiliation);
    const unions = list.unions.length > 0 ? list.unions : [{ name: isSeparate ? list.name : list.affiliation, parts: 1 }];
    const whole = total(unions.map(({ parts }) => parts));
    for (const { name, parts } of unions) votes.set(name, sum(votes.get(name) ?? fraction(0), fraction(BigInt(ballots[i]) * BigInt(parts), whole)));
  }
  return [...votes].map(([union, share]) => ({ union, ...published(share) }));
}
