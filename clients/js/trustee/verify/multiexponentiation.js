// SPDX-License-Identifier: Apache-2.0
// Products of many powers modulo n². The time depends on the exponents, so none may be a lasting secret.

import { PairRing } from "../../src/arithmetic.js";

/** @typedef {import("../../src/arithmetic.js").Pair} Pair */
/** @typedef {{ base: Pair, exponent: bigint }} Term */

/**
 * Return the product of base^exponent over all terms, modulo n².
 *
 * This is the method of Bos and Coster (in de Rooij, 1994). With the two largest exponents a ≥ b, x^a·y^b is
 * x^(a−b)·(xy)^b: among N random exponents, one multiplication removes almost log₂ N bits.
 *
 * @param {[base: bigint, exponent: bigint][]} terms Exponents are non-negative.
 * @param {bigint} n
 */
export function powerProduct(terms, n) {
  const ring = new PairRing(n);
  const heap = terms
    .filter(([, exponent]) => exponent > 0n)
    .map(([base, exponent]) => ({ base: ring.split(base), exponent }))
    .sort((one, other) => Number(other.exponent > one.exponent) - Number(other.exponent < one.exponent));
  while (heap.length > 1) {
    const first = heap[0];
    const second = heap.length > 2 && heap[2].exponent > heap[1].exponent ? heap[2] : heap[1];
    const times = first.exponent / second.exponent; // nearly always 1
    second.base = ring.multiply(second.base, raise(ring, first.base, times));
    first.exponent -= times * second.exponent;
    replaceTop(heap, first.exponent ? first : /** @type {Term} */ (heap.pop()));
  }
  return heap.length ? ring.join(raise(ring, heap[0].base, heap[0].exponent)) : 1n;
}

/** @param {PairRing} ring @param {Pair} base @param {bigint} exponent Positive. */
function raise(ring, base, exponent) {
  let result = base;
  for (const bit of exponent.toString(2).slice(1)) {
    result = ring.square(result);
    if (bit === "1") result = ring.multiply(result, base);
  }
  return result;
}

/** Put a term at the top of a binary max-heap, and sift it down. @param {Term[]} heap @param {Term} term */
function replaceTop(heap, term) {
  let at = 0;
  for (let child = 1; child < heap.length; child = 2 * at + 1) {
    if (child + 1 < heap.length && heap[child + 1].exponent > heap[child].exponent) child++;
    if (heap[child].exponent <= term.exponent) break;
    heap[at] = heap[child];
    at = child;
  }
  heap[at] = term;
}
