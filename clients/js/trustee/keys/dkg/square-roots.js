// SPDX-License-Identifier: Apache-2.0
// Joint square roots modulo a candidate n, which test that it is a product of two primes (DKG-P5, DKG-P6, MOD-8).
//
// For a value y, y^((φ + 4)/8) is a square root of y or −y. That exponent is (n + 5 − p_0 − q_0)/8, which is public, minus the
// sum of all (p_A + q_A)/8. Leaders raise y to their secret terms. The non-leaders, who have none, take turns with the public one.

import { Modulus } from "../exponentiation.js";
import { inverse, isUnit, sum, toNumber } from "../numbers.js";
import { ReplicatedShares } from "./replicated-sharing.js";
import { toItem } from "./session.js";

/**
 * @typedef {{candidate: number, n: bigint, y: bigint}} Challenge A value whose Jacobi symbol modulo the candidate is 1.
 * @typedef {import("./replicated-sharing.js").AccessStructure} AccessStructure
 */

/** Return the non-leader who posts the public power of a round's value. @param {AccessStructure} structure @param {number} position */
const publicSender = ({ nonLeaders }, position) => nonLeaders[position % nonLeaders.length];

/** @param {AccessStructure} structure @param {number} sender @param {number} position */
const hasPower = (structure, sender, position) =>
  !structure.nonLeaders.includes(sender) || sender === publicSender(structure, position);

/** Return this participant's power of one value. This runs in a worker. @param {import("./replicated-sharing.js").SharingKeys} keys @param {Challenge} challenge */
export function rootPower(keys, { candidate, n, y }) {
  const [shares, modulus] = [new ReplicatedShares(keys), new Modulus(n)];
  if (!shares.led.length) return modulus.power(y, (n + 5n - sum(shares.publicTerms)) / 8n);
  // Every p_A and q_A is a multiple of 8, and together they are below 2^(|n|/2).
  const terms = shares.led.map((set) => shares.factorShare(set, "p", candidate) + shares.factorShare(set, "q", candidate));
  return modulus.secretPowers(y, [sum(terms) / 8n], keys.bits / 2 - 3)[0];
}

/**
 * Return this participant's items for the square roots of a round.
 *
 * @param {AccessStructure} structure
 * @param {import("./replicated-sharing.js").SharingKeys} keys
 * @param {Challenge[]} challenges
 * @param {import("../work.js").Work} work
 */
export async function rootItems(structure, keys, challenges, { pool, signal }) {
  const own = challenges.filter((_, position) => hasPower(structure, keys.index, position));
  const powers = await pool.map("rootPower", own.map((challenge) => [keys, challenge]), { signal });
  return challenges.map(({ n }, position) => (hasPower(structure, keys.index, position) ? toItem(powers.shift(), n) : new Uint8Array()));
}

/** Return the form of a participant's items. @param {AccessStructure} structure @param {Challenge[]} challenges @param {number} sender */
export const rootBounds = (structure, challenges, sender) =>
  challenges.map(({ n }, position) => (hasPower(structure, sender, position) ? n : 0));

/**
 * Combine the posted powers into square roots, with undefined for each that is not right.
 *
 * @param {AccessStructure} structure
 * @param {Challenge[]} challenges
 * @param {Uint8Array[][]} received Within their bounds.
 * @param {import("../work.js").Work} work
 * @returns {Promise<(bigint | undefined)[]>}
 */
export function combineRoots(structure, challenges, received, { pool, signal }) {
  const leaders = structure.participants.filter((j) => !structure.nonLeaders.includes(j));
  const calls = challenges.map((challenge, position) => {
    const powerOf = (/** @type {number} */ sender) => toNumber(received[sender - 1][position]);
    return [challenge, powerOf(publicSender(structure, position)), leaders.map(powerOf)];
  });
  return pool.map("combineRoot", calls, { signal });
}

/**
 * Divide the public power by the secret ones. Squaring checks the result, so the powers need no proofs. This runs in a worker.
 *
 * @param {Challenge} challenge
 * @param {bigint} dividend
 * @param {bigint[]} divisors
 */
export function combineRoot({ n, y }, dividend, divisors) {
  const modulus = new Modulus(n);
  const divisor = modulus.product(divisors);
  // Nearly every candidate fails, so the equation is tested before the costly inverse.
  const [left, right] = [modulus.product([dividend, dividend]), modulus.product([y, divisor, divisor])];
  if ((left !== right && left + right !== n) || !isUnit(divisor, n)) return undefined;
  return modulus.multiply(dividend, inverse(divisor, n));
}
