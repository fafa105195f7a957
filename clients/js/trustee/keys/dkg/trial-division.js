// SPDX-License-Identifier: Apache-2.0
// Batch trial division of candidate moduli, without any number above 2^20 bits: Firefox and Safari have none (RMT-2).
//
// A candidate has a small factor exactly if it shares one with the product of all small primes. That product has 24 million
// bits for a key of 3072, so it is kept in chunks, which are multiplied together modulo a product of candidates.

import { oddPrimes } from "../../../src/arithmetic.js";
import { bitLength, gcd, product, range } from "../numbers.js";
import { split } from "../work.js";
import { multiplyLong } from "./long-multiplication.js";

/** Dividing by the primes below this bound one by one removes two thirds of the candidates at little cost. */
const FIRST_BOUND = 2 ** 12;
/** Few candidates are left after this bound, which makes the many primes above it cheaper. */
const SECOND_BOUND = 2 ** 20;
/** The primes in a range of this length have a product of about 2^18 bits. */
const CHUNK_SPAN = 180_000;
/** The most bits in a product of candidates. Two such numbers are multiplied, which must stay clear of the limit. */
const GROUP_BITS = 2 ** 19 - 2 ** 10;

/** Primes below FIRST_BOUND, four at a time: their product is exact as a double. */
const FIRST_PRIMES = split(oddPrimes(FIRST_BOUND), Math.ceil(oddPrimes(FIRST_BOUND).length / 4)).map((primes) => ({
  primes,
  product: product(primes.map(BigInt)),
}));

/** Tell for each odd number whether it has no prime factor below FIRST_BOUND. This runs in a worker. @param {bigint[]} numbers */
export const lackTinyFactors = (numbers) =>
  numbers.map((number) =>
    FIRST_PRIMES.every(({ primes, product }) => {
      const rest = Number(number % product);
      return primes.every((prime) => rest % prime);
    }),
  );

/** Return the product of the primes in [from, to). This runs in a worker. @param {number} from Even. @param {number} to */
export function primeProduct(from, to) {
  const composite = new Uint8Array(to - from);
  for (const prime of oddPrimes(Math.floor(Math.sqrt(to)) + 1))
    for (let multiple = prime * Math.max(prime, Math.ceil(from / prime)); multiple < to; multiple += prime) composite[multiple - from] = 1;
  const factors = [];
  let partial = 1;
  for (let number = from + 1; number < to; number += 2) {
    if (composite[number - from]) continue;
    if (partial * number > Number.MAX_SAFE_INTEGER) {
      factors.push(BigInt(partial));
      partial = 1;
    }
    partial *= number;
  }
  return product([...factors, BigInt(partial)]);
}

/**
 * Return the product of chunks modulo a product of numbers, times a power of 2. This runs in a worker.
 *
 * Montgomery's reduction replaces each division, which costs four multiplications at this length, by two. The power of 2
 * that it brings in shares no factor with an odd number, so it is never removed.
 *
 * @param {bigint[]} numbers Odd, with GROUP_BITS in all at most.
 * @param {bigint[]} chunks
 */
export function multiplyChunks(numbers, chunks) {
  const modulus = product(numbers);
  const factors = chunks.map((chunk) => chunk % modulus);
  if (factors.length === 1) return factors[0];
  const [bits, length] = [bitLength(modulus), Math.max(...factors.map(bitLength)) + 1];
  /** Multiply modulo 2^count. @param {bigint} x @param {bigint} y @param {number} count */
  const lowProduct = (x, y, count) => BigInt.asUintN(count, multiplyLong(BigInt.asUintN(count, x), y, count));
  /** Return −1/modulus modulo 2^count, by Newton's iteration. @param {number} count @returns {bigint} */
  const negatedInverse = (count) => {
    if (count === 1) return 1n;
    const half = negatedInverse(Math.ceil(count / 2));
    return lowProduct(lowProduct(modulus, half, count) + 2n, half, count);
  };
  const inverse = negatedInverse(length);
  const reduced = factors.reduce((total, factor) => {
    const value = multiplyLong(total, factor, bits);
    return (value + multiplyLong(lowProduct(value, inverse, length), modulus, bits)) >> BigInt(length); // below twice the modulus
  });
  return reduced % modulus;
}

/**
 * Tell for each number whether it is coprime to all the residues, by a remainder tree (Bernstein, 2004). This runs in a worker.
 *
 * @param {bigint[]} numbers
 * @param {bigint[]} residues
 * @returns {boolean[]}
 */
export function areCoprime(numbers, residues) {
  const residue = multiplyChunks(numbers, residues);
  if (numbers.length === 1) return [gcd(numbers[0], residue) === 1n];
  return split(numbers, 2).flatMap((half) => areCoprime(half, [residue]));
}

/** The chunks of each range of primes. They are public, and the same for every batch. @type {Map<string, bigint[]>} */
const knownChunks = new Map();

/** @param {number} from @param {number} to @param {import("../work.js").Work} work */
async function chunksOf(from, to, { pool, signal }) {
  const starts = range(Math.ceil((to - from) / CHUNK_SPAN)).map((i) => from + i * CHUNK_SPAN);
  const calls = starts.map((start) => [start, Math.min(start + CHUNK_SPAN, to)]);
  const chunks = knownChunks.get(`${from} ${to}`) ?? (await pool.map("primeProduct", calls, { signal }));
  knownChunks.set(`${from} ${to}`, chunks);
  return chunks;
}

/**
 * Keep the candidates whose n has no prime factor below a bound.
 *
 * @template {{n: bigint}} T
 * @param {T[]} candidates Each n is odd and public.
 * @param {number} bits Of each n.
 * @param {number} bound 2^20 or more.
 * @param {import("../work.js").Work} work
 * @returns {Promise<T[]>}
 */
export async function withoutSmallFactors(candidates, bits, bound, work) {
  const { pool, signal } = work;
  const numbersOf = (/** @type {T[]} */ part) => part.map(({ n }) => n);
  const parts = split(numbersOf(candidates), pool.size).map((numbers) => [numbers]);
  const passed = (await pool.map("lackTinyFactors", parts, { signal })).flat();
  let left = candidates.filter((_, i) => passed[i]);
  for (const [from, to] of [[FIRST_BOUND, SECOND_BOUND], [SECOND_BOUND, bound]]) {
    if (from === to) break;
    const chunks = await chunksOf(from, to, work);
    const groups = split(numbersOf(left), Math.ceil(left.length / Math.floor(GROUP_BITS / bits)));
    // Workers share out the primes rather than the candidates, because one long multiplication beats several short ones.
    const shares = split(chunks, Math.min(Math.ceil(pool.size / groups.length), Math.ceil(chunks.length / 6)));
    const verdicts = groups.map(async (numbers) => {
      const residues = await pool.map("multiplyChunks", shares.map((share) => [numbers, share]), { signal });
      return pool.run("areCoprime", [numbers, residues], { signal });
    });
    const coprime = (await Promise.all(verdicts)).flat();
    left = left.filter((_, i) => coprime[i]);
  }
  return left;
}

/** Return about how many chunks a bound needs. @param {number} bound */
export const chunkCount = (bound) => bound / CHUNK_SPAN;
