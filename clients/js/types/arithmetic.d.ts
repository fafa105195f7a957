/**
 * @param {bigint} a
 * @param {bigint} b
 */
export function gcd(a: bigint, b: bigint): bigint;
/**
 * Return the Jacobi symbol of a modulo n.
 *
 * @param {bigint} a Non-negative.
 * @param {bigint} n Odd.
 */
export function jacobi(a: bigint, n: bigint): number;
/**
 * Return the odd primes below a bound.
 *
 * @param {number} bound
 */
export function oddPrimes(bound: number): number[];
/**
 * Return whether n is a whole number to the power of k.
 *
 * @param {bigint} n Positive.
 * @param {number} k
 * @param {number} bits Length of n, or more.
 */
export function isPower(n: bigint, k: number, bits: number): boolean;
/**
 * Return base^exponent modulo any number, by windows of five bits.
 *
 * @param {bigint} base
 * @param {bigint} exponent Non-negative.
 * @param {bigint} modulus
 */
export function power(base: bigint, exponent: bigint, modulus: bigint): bigint;
/**
 * A number modulo n² as low + high·n: products are made of numbers of half the length. Chromium is slow to divide by n².
 *
 * @typedef {readonly [bigint, bigint]} Pair
 */
/** Numbers modulo n², in pairs. */
export class PairRing {
    /** @param {bigint} n */
    constructor(n: bigint);
    n: bigint;
    /** @param {bigint} value @returns {Pair} */
    split(value: bigint): Pair;
    /** @param {Pair} pair */
    join([low, high]: Pair): bigint;
    /** @param {Pair} x @param {Pair} y @returns {Pair} */
    multiply([a, b]: Pair, [c, d]: Pair): Pair;
    /** @param {Pair} x @returns {Pair} */
    square([a, b]: Pair): Pair;
}
/**
 * Many powers of one base modulo n²: a comb (Lim and Lee, 1994) with a table that is made once.
 */
export class FixedBase {
    /**
     * @param {bigint} base Below n².
     * @param {bigint} n
     * @param {number} bits Length of the longest exponent.
     */
    constructor(base: bigint, n: bigint, bits: number);
    ring: PairRing;
    height: number;
    /** @type {Pair[][]} */
    tables: Pair[][];
    /**
     * Return base^exponent modulo n².
     *
     * @param {bigint} exponent Non-negative, and no longer than the table allows.
     */
    power(exponent: bigint): bigint;
}
/**
 * A number modulo n² as low + high·n: products are made of numbers of half the length. Chromium is slow to divide by n².
 */
export type Pair = readonly [bigint, bigint];
