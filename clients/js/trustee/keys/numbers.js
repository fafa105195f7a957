// SPDX-License-Identifier: Apache-2.0
// Big integers: conversion from and to bytes, and Euclid's algorithm.
//
// The voter's client has shorter versions of some of these. Key generation calls them up to a million times.

const HEX_DIGITS = new TextEncoder().encode("0123456789abcdef");
const ascii = new TextDecoder();

/** Read big-endian bytes. @param {Uint8Array} bytes */
export function toNumber(bytes) {
  const digits = new Uint8Array(2 * bytes.length);
  for (let i = 0; i < bytes.length; i++) {
    digits[2 * i] = HEX_DIGITS[bytes[i] >> 4];
    digits[2 * i + 1] = HEX_DIGITS[bytes[i] & 15];
  }
  return BigInt(`0x0${ascii.decode(digits)}`);
}

/** Write a non-negative number in `width` big-endian bytes. @param {bigint} value @param {number} width */
export function toBytes(value, width) {
  const digits = value.toString(16).padStart(2 * width, "0");
  if (value < 0n || digits.length > 2 * width) throw new RangeError("A number does not fit its width.");
  const nibble = (/** @type {number} */ code) => (code & 15) + 9 * (code >> 6);
  const bytes = new Uint8Array(width);
  for (let i = 0; i < width; i++) bytes[i] = 16 * nibble(digits.charCodeAt(2 * i)) + nibble(digits.charCodeAt(2 * i + 1));
  return bytes;
}

/** @param {bigint} value Non-negative. */
export function bitLength(value) {
  const digits = value.toString(16);
  return 4 * (digits.length - 1) + 32 - Math.clz32(parseInt(digits[0], 16));
}

/** Return the number of bytes that hold any number below a modulus. @param {bigint} modulus */
export const widthBelow = (modulus) => Math.ceil(bitLength(modulus - 1n) / 8);

/** Return the non-negative remainder. @param {bigint} value @param {bigint} modulus */
export function mod(value, modulus) {
  const rest = value % modulus;
  return rest < 0n ? rest + modulus : rest;
}

/** @param {bigint[]} values */
export const sum = (values) => values.reduce((total, value) => total + value, 0n);

/** Multiply numbers as a balanced tree, so that long factors meet long factors. @param {bigint[]} values @returns {bigint} */
export function product(values, from = 0, to = values.length) {
  if (to - from <= 1) return to > from ? values[from] : 1n;
  const middle = (from + to) >> 1;
  return product(values, from, middle) * product(values, middle, to);
}

/** @param {number} count @returns {bigint} */
export const factorial = (count) => (count > 1 ? BigInt(count) * factorial(count - 1) : 1n);

/** Return `count` consecutive whole numbers. @param {number} count */
export const range = (count, first = 0) => Array.from({ length: count }, (_, i) => first + i);

/** Return the inverse of a public unit. @param {bigint} value @param {bigint} modulus */
export function inverse(value, modulus) {
  let [rest, next, factor, nextFactor] = [mod(value, modulus), modulus, 1n, 0n];
  while (next) {
    const quotient = rest / next;
    [rest, next, factor, nextFactor] = [next, rest - quotient * next, nextFactor, factor - quotient * nextFactor];
  }
  if (rest !== 1n) throw new RangeError("Only a unit has an inverse.");
  return mod(factor, modulus);
}

/** Doubles hold sums of two numbers of this length exactly, and never round their quotient up to a whole number. */
const LEADING_BITS = 50;

/**
 * Return the greatest common divisor of two public numbers, by Lehmer's algorithm (Knuth, 4.5.2 L).
 *
 * The leading bits of the two numbers determine about 15 quotients at a time, which are then applied at once.
 *
 * @param {bigint} a Positive.
 * @param {bigint} b Non-negative.
 * @param {(quotient: number) => void} [onQuotient] Gets each quotient of Euclid's algorithm on a and b mod a, modulo 4.
 */
export function gcd(a, b, onQuotient) {
  b %= a;
  for (let shift = bitLength(a); b; ) {
    const length = Math.ceil(Math.log2(Number(a >> BigInt(shift)) + 1));
    shift = Math.max(0, (length ? shift + length : bitLength(a)) - LEADING_BITS);
    let [x, y] = [Number(a >> BigInt(shift)), Number(b >> BigInt(shift))];
    let [A, B, C, D] = [1, 0, 0, 1];
    while (y + C > 0 && y + D > 0) {
      const quotient = Math.floor((x + A) / (y + C));
      if (quotient !== Math.floor((x + B) / (y + D))) break;
      onQuotient?.(quotient % 4);
      [A, B, C, D] = [C, D, A - quotient * C, B - quotient * D];
      [x, y] = [y, x - quotient * y];
    }
    if (B) {
      [a, b] = [BigInt(A) * a + BigInt(B) * b, BigInt(C) * a + BigInt(D) * b];
    } else {
      const quotient = a / b;
      onQuotient?.(Number(quotient & 3n));
      [a, b] = [b, a - quotient * b];
    }
  }
  return a;
}

/**
 * Return the Jacobi symbol of a public number, from the quotients of Euclid's algorithm (Schönhage; Möller, 2019).
 *
 * @param {bigint} value Non-negative.
 * @param {bigint} n Odd.
 */
export function jacobi(value, n) {
  // The symbol is sign·(b|a) or sign·(a|b), for the current remainders a > b. They are needed modulo 4 only.
  let [a, b, sign, belowIsA] = [Number(n & 3n), Number((value % n) & 3n), 1, true];
  const divisor = gcd(n, value, (quotient) => {
    if (belowIsA && b & 1) {
      if (a === 3 && b === 3) sign = -sign; // quadratic reciprocity
      belowIsA = false;
    } else if (b === 2 && (quotient * (a >> 1) + (quotient >> 1)) & 1) {
      sign = -sign; // (b|a) has the period 4b in a, and for b = 0 modulo 4 the period b
    }
    [a, b, belowIsA] = [b, (a - quotient * b) & 3, !belowIsA];
  });
  return divisor === 1n ? sign : 0;
}

/** Tell whether a public number is in (0, n) and invertible modulo n. @param {bigint} value @param {bigint} n */
export const isUnit = (value, n) => value > 0n && value < n && gcd(n, value) === 1n;

/** Return bytes from the system's random source. @param {number} length */
export const randomBytes = (length) => crypto.getRandomValues(new Uint8Array(length));
