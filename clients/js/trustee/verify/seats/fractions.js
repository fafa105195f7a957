// SPDX-License-Identifier: Apache-2.0
// Exact fractions and thresholds. A product of two counts can exceed 2^53, so every product is a bigint.

import { gcd } from "../../../src/arithmetic.js";

/** @typedef {{ numerator: bigint, denominator: bigint }} Fraction */
/** @typedef {import("../../../src/kinds.js").Threshold} Threshold */

/** @param {number | bigint} numerator @param {number | bigint} [denominator] Above 0. @returns {Fraction} */
export const fraction = (numerator, denominator = 1) => ({ numerator: BigInt(numerator), denominator: BigInt(denominator) });

/** @param {Fraction} value */
export function reduced({ numerator, denominator }) {
  const divisor = numerator === 0n ? denominator : gcd(numerator, denominator);
  return fraction(numerator / divisor, denominator / divisor);
}

/** @param {Fraction} a @param {Fraction} b */
export const sum = (a, b) => reduced(fraction(a.numerator * b.denominator + b.numerator * a.denominator, a.denominator * b.denominator));

/** The result is not reduced. @param {Fraction} value @param {number} divisor */
export const divided = ({ numerator, denominator }, divisor) => fraction(numerator, denominator * BigInt(divisor));

/** Return a number with the sign of a − b. @param {Fraction} a @param {Fraction} b */
export const compare = (a, b) => Number(a.numerator * b.denominator - b.numerator * a.denominator);

/** Return a fraction as a record writes it. @param {Fraction} value */
export const published = ({ numerator, denominator }) => ({ numerator: Number(numerator), denominator: Number(denominator) });

/** Spec: SEA-15, SEA-26, SEA-28. @param {number} count @param {Threshold} threshold @param {number} base */
export function reaches(count, { numerator, denominator, strict, minimum }, base) {
  if (minimum) return count >= minimum;
  const excess = BigInt(count) * BigInt(denominator) - BigInt(numerator) * BigInt(base);
  return strict ? excess > 0n : excess >= 0n;
}

/** One half must be exceeded. Spec: SEA-16. @param {number} votes @param {Threshold} majority @param {number} base */
export const hasMajority = (votes, majority, base) =>
  votes > 0 && reaches(votes, 2 * majority.numerator === majority.denominator ? { ...majority, strict: true } : majority, base);
