// SPDX-License-Identifier: Apache-2.0
// Estimating how long this device needs to find a key, from a short sample of the real work (RMT-2).

import { SEARCH_SIZES } from "./dkg/invitation.js";
import { accessStructure } from "./dkg/replicated-sharing.js";
import { productSummands } from "./dkg/search.js";
import { chunkCount, multiplyChunks } from "./dkg/trial-division.js";
import { Modulus } from "./exponentiation.js";
import { randomBytes, range, toNumber } from "./numbers.js";

const SLOW_SECONDS = 180;
/** About how many exponentiations follow the search: 128 square roots, and the key's commitments and certificate. */
const FINAL_POWERS = 170;
/** The share of numbers that have no prime factor below 100. */
const SIEVED_DENSITY = 0.1203;

/** @typedef {{summand: number, power: number, chunk: number}} Costs Milliseconds for one of each. */

/** Time the three parts of a batch. This runs in a worker. @param {number} size Of the circle. @param {number} bits @returns {Costs} */
export function timeSearch(size, bits) {
  /** @param {number} count @param {() => unknown} work */
  const time = (count, work) => {
    const start = performance.now();
    work();
    return (performance.now() - start) / count;
  };
  const odd = (/** @type {number} */ length) => toNumber(randomBytes(length / 8)) | 1n | (1n << BigInt(length - 1));
  const setKeys = new Map(accessStructure(size).heldBy(size).map((set) => [set, randomBytes(32)]));
  const summands = (/** @type {number} */ count) => productSummands({ size, index: size, bits, setKeys }, range(count));
  const count = Math.ceil(128 / setKeys.size);
  summands(count); // the first calls run before the compiler has optimised them
  const [n, numbers, chunks] = [odd(bits), range(112).map(() => odd(bits)), range(3).map(() => odd(2 ** 18))];
  return {
    summand: time(count, () => summands(count)),
    power: time(1, () => new Modulus(n).power(n >> 1n, n)),
    chunk: time(chunks.length, () => multiplyChunks(numbers, chunks)),
  };
}

/**
 * Return the mean time of a key generation if this device is the slowest, without the network's share.
 *
 * @param {import("./dkg/invitation.js").Invitation} invitation
 * @param {import("./work.js").Work} work
 * @returns {Promise<{seconds: number, slow: boolean}>} `slow` asks for a warning.
 */
export async function estimateSearch({ structure, bits, batch }, { pool, signal }) {
  // All workers are timed together, because cores that share a processor slow each other down.
  /** @type {Costs[]} */
  const samples = await pool.map("timeSearch", range(pool.size).map(() => [structure.participants.length, bits]), { signal });
  const cost = (/** @type {keyof Costs} */ part) => 1 / samples.reduce((rate, sample) => rate + 1 / sample[part], 0);
  const { expected, trialBound } = SEARCH_SIZES[bits];
  const candidates = expected + batch / 2;
  // Mertens' theorem gives the share of candidates that survive trial division.
  const survivors = candidates * (0.5615 / Math.log(trialBound) / SIEVED_DENSITY) ** 2;
  // A leader's exponents have half the length, and non-leaders take turns.
  const load = Math.max(1 / 2, 1 / structure.nonLeaders.length);
  const milliseconds =
    candidates * cost("summand") +
    (survivors + FINAL_POWERS) * load * cost("power") +
    (candidates / Math.min(batch, 1024)) * chunkCount(trialBound) * cost("chunk");
  const seconds = Math.ceil(milliseconds / 1000);
  return { seconds, slow: seconds > SLOW_SECONDS };
}
