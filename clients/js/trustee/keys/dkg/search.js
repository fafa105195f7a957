// SPDX-License-Identifier: Apache-2.0
// The joint search for n = pq, with p and q secret-shared (DKG-P4, DKG-P5, DKG-8; after Boneh and Franklin, 1997).
//
// The result is not trusted until `certifyAndInvert` has checked it. A wrong product can reveal a candidate's factors,
// but no accepted key comes of that candidate: see step B in proofs/circle-secrecy.md.

import { refusal } from "../errors.js";
import { range, toBytes } from "../numbers.js";
import { split } from "../work.js";
import { SEARCH_SIZES } from "./invitation.js";
import { ReplicatedShares, accessStructure } from "./replicated-sharing.js";
import { sumAt } from "./session.js";
import { combineRoots, rootBounds, rootItems } from "./square-roots.js";
import { withoutSmallFactors } from "./trial-division.js";

/**
 * @typedef {{candidate: number, n: bigint}} Candidate Its number in the search, and the public product.
 * @typedef {import("./replicated-sharing.js").SharingKeys} SharingKeys
 */

/** The search gives up after this many times the mean number of candidates (DKG-8). @param {number} bits */
const limitFactor = (bits) => (bits === 512 ? 16 : 6);

/**
 * Return this participant's summands of pq, as items. This runs in a worker.
 *
 * pq is below 2^|n|, so everybody's add up to the integer itself.
 *
 * @param {SharingKeys} keys
 * @param {number[]} candidates
 */
export function productSummands(keys, candidates) {
  const [shares, ring] = [new ReplicatedShares(keys), 1n << BigInt(keys.bits)];
  return candidates.map((candidate) => {
    const [p, q] = shares.factors(candidate);
    return toBytes(shares.productSummand(p, q, ring, "n", candidate), keys.bits / 8);
  });
}

/**
 * Multiply and test one batch of candidates, in two rounds, and return the first that passes.
 *
 * @param {Pick<import("./session.js").Session, "broadcast" | "work">} session
 * @param {SharingKeys} keys
 * @param {number[]} candidates
 * @returns {Promise<Candidate | undefined>}
 */
export async function searchBatch({ broadcast, work }, keys, candidates) {
  const [{ pool, signal }, { bits }, structure] = [work, keys, accessStructure(keys.size)];
  // DKG-P4. Candidates are independent, so the products that are dropped say nothing about the one that is kept.
  const summands = await pool.map("productSummands", split(candidates, pool.size).map((part) => [keys, part]), { signal });
  const products = await broadcast("products", summands.flat(), () => candidates.map(() => bits / 8));
  const ring = 1n << BigInt(bits);
  // Honest products have the full length and are 5 modulo 8, which the exponents of the test need.
  const wellFormed = candidates
    .map((candidate, position) => ({ candidate, n: sumAt(products, position, ring) }))
    .filter(({ n }) => (n & 7n) === 5n && 2n * n >= ring);
  const survivors = await withoutSmallFactors(wellFormed, bits, SEARCH_SIZES[bits].trialBound, work);

  // DKG-P5. The biprimality test is the first square root of the modulus certificate.
  const values = await pool.map("squareChallenges", survivors.map(({ n }) => [n, 1]), { signal });
  const challenges = survivors.map((survivor, i) => ({ ...survivor, y: values[i][0] }));
  const items = await rootItems(structure, keys, challenges, work);
  const powers = await broadcast("tests", items, (sender) => rootBounds(structure, challenges, sender));
  const roots = await combineRoots(structure, challenges, powers, work);
  return survivors.find((_, i) => roots[i] !== undefined);
}

/**
 * Search batch by batch until a candidate passes.
 *
 * @param {import("./session.js").Session} session
 * @param {SharingKeys} keys
 * @param {(tried: number) => void} onBatch Called before each batch, with the number of candidates so far.
 * @throws {import("../../../src/errors.js").Refused} DKG-1, DKG-8
 */
export async function findModulus(session, keys, onBatch) {
  const { batch } = session.invitation;
  for (let start = 0; start < limitFactor(keys.bits) * SEARCH_SIZES[keys.bits].expected; start += batch) {
    onBatch(start);
    const found = await searchBatch(session, keys, range(batch, start));
    if (found) return found;
  }
  throw refusal("DKG-8", "no-modulus");
}
