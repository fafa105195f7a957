// SPDX-License-Identifier: Apache-2.0
// Big integers: conversion from and to bytes, products and inverses.
//
// The voter's client has shorter versions of some of these. Key generation calls them up to a million times.

import { bitLength, gcd, jacobi } from "../../src/arithmetic.js";

export { bitLength, gcd, jacobi };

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

/** Tell whether a public number is in (0, n) and invertible modulo n. @param {bigint} value @param {bigint} n */
export const isUnit = (value, n) => value > 0n && value < n && gcd(n, value) === 1n;

/** Return bytes from the system's random source. @param {number} length */
export const randomBytes = (length) => crypto.getRandomValues(new Uint8Array(length));
