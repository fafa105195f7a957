// SPDX-License-Identifier: Apache-2.0
// Numbers modulo n and n². JavaScript has no constant-time arithmetic: see the README.

/**
 * @param {bigint} a
 * @param {bigint} b
 */
export function gcd(a, b) {
  while (b) [a, b] = [b, a % b];
  return a;
}

/**
 * Return the Jacobi symbol of a modulo n.
 *
 * @param {bigint} a Non-negative.
 * @param {bigint} n Odd.
 */
export function jacobi(a, n) {
  let sign = 1;
  a %= n;
  while (a) {
    while (!(a & 1n)) {
      a >>= 1n;
      if ((n & 7n) === 3n || (n & 7n) === 5n) sign = -sign;
    }
    if ((a & 3n) === 3n && (n & 3n) === 3n) sign = -sign;
    [a, n] = [n % a, a];
  }
  return n === 1n ? sign : 0;
}

/**
 * Return the odd primes below a bound.
 *
 * @param {number} bound
 */
export function oddPrimes(bound) {
  const composite = new Uint8Array(bound);
  const primes = [];
  for (let one = 3; one < bound; one += 2) {
    if (composite[one]) continue;
    primes.push(one);
    for (let multiple = one * one; multiple < bound; multiple += 2 * one) composite[multiple] = 1;
  }
  return primes;
}

/**
 * Return whether n is a whole number to the power of k.
 *
 * @param {bigint} n Positive.
 * @param {number} k
 * @param {number} bits Length of n, or more.
 */
export function isPower(n, k, bits) {
  const exponent = BigInt(k);
  let root = 0n; // the largest number whose power is at most n, built from the top bit down
  for (let bit = 1n << BigInt(Math.floor(bits / k)); bit; bit >>= 1n) if ((root | bit) ** exponent <= n) root |= bit;
  return root ** exponent === n;
}

/**
 * Return base^exponent modulo any number, by windows of five bits.
 *
 * @param {bigint} base
 * @param {bigint} exponent Non-negative.
 * @param {bigint} modulus
 */
export function power(base, exponent, modulus) {
  const odd = [base % modulus];
  const square = (odd[0] * odd[0]) % modulus;
  const bits = exponent.toString(2);
  if (bits.length > 20) for (let i = 1; i < 16; i++) odd.push((odd[i - 1] * square) % modulus);
  let result = 1n % modulus;
  for (let at = 0; at < bits.length; ) {
    let end = bits[at] === "0" ? at + 1 : Math.min(at + (odd.length > 1 ? 5 : 1), bits.length);
    while (bits[end - 1] === "0" && end > at + 1) end--;
    for (let i = at; i < end; i++) result = (result * result) % modulus;
    if (bits[at] === "1") result = (result * odd[parseInt(bits.slice(at, end), 2) >> 1]) % modulus;
    at = end;
  }
  return result;
}

/**
 * A number modulo n² as low + high·n: products are made of numbers of half the length. Chromium is slow to divide by n².
 *
 * @typedef {readonly [bigint, bigint]} Pair
 */

/** Numbers modulo n², in pairs. */
export class PairRing {
  /** @param {bigint} n */
  constructor(n) {
    this.n = n;
  }

  /** @param {bigint} value @returns {Pair} */
  split(value) {
    return [value % this.n, (value / this.n) % this.n];
  }

  /** @param {Pair} pair */
  join([low, high]) {
    return low + high * this.n;
  }

  /** @param {Pair} x @param {Pair} y @returns {Pair} */
  multiply([a, b], [c, d]) {
    const low = a * c;
    return [low % this.n, (low / this.n + a * d + b * c) % this.n];
  }

  /** @param {Pair} x @returns {Pair} */
  square([a, b]) {
    const low = a * a;
    return [low % this.n, (low / this.n + 2n * a * b) % this.n];
  }
}

const TEETH = 8;
const COPIES = 4;

/**
 * Many powers of one base modulo n²: a comb (Lim and Lee, 1994) with a table that is made once.
 */
export class FixedBase {
  /**
   * @param {bigint} base Below n².
   * @param {bigint} n
   * @param {number} bits Length of the longest exponent.
   */
  constructor(base, n, bits) {
    this.ring = new PairRing(n);
    this.height = Math.ceil(bits / TEETH / COPIES);
    /** @type {Pair[][]} */
    this.tables = [];
    /** @type {Pair[]} */
    const teeth = [];
    let tooth = this.ring.split(base);
    for (let at = 0; at < TEETH * COPIES; at++) {
      teeth.push(tooth);
      for (let i = 0; i < this.height && at < TEETH * COPIES - 1; i++) tooth = this.ring.square(tooth);
    }
    for (let copy = 0; copy < COPIES; copy++) {
      /** @type {Pair[]} */
      const table = [[1n, 0n]];
      for (let i = 0; i < TEETH; i++)
        for (let j = 0; j < 1 << i; j++) table.push(this.ring.multiply(table[j], teeth[i * COPIES + copy]));
      this.tables.push(table);
    }
  }

  /**
   * Return base^exponent modulo n².
   *
   * @param {bigint} exponent Non-negative, and no longer than the table allows.
   */
  power(exponent) {
    const bits = exponent.toString(2).padStart(this.height * TEETH * COPIES, "0");
    const bit = (/** @type {number} */ place) => (bits[bits.length - 1 - place] === "1" ? 1 : 0);
    /** @type {Pair} */
    let result = [1n, 0n];
    for (let row = this.height - 1; row >= 0; row--) {
      result = this.ring.square(result);
      for (let copy = 0; copy < COPIES; copy++) {
        let entry = 0;
        for (let i = 0; i < TEETH; i++) entry |= bit((i * COPIES + copy) * this.height + row) << i;
        result = this.ring.multiply(result, this.tables[copy][entry]);
      }
    }
    return this.ring.join(result);
  }
}
