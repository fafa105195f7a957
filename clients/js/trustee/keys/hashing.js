// SPDX-License-Identifier: Apache-2.0
// The hashes of FS, without promises: key generation needs thousands of short ones.

import { concat, utf8 } from "../../src/bytes.js";
import { sha256 } from "../vendor/noble.js";
import { gcd, jacobi, range, toBytes, toNumber, widthBelow } from "./numbers.js";

/** Write a number below 2^32 in 4 big-endian bytes. @param {number} value */
export const u32 = (value) => Uint8Array.of(value >>> 24, value >>> 16, value >>> 8, value);

/** Write byte strings, each after its length. @param {Uint8Array[]} items */
export function withLengths(items) {
  const bytes = new Uint8Array(items.reduce((size, item) => size + 4 + item.length, 0));
  let at = 0;
  for (const item of items) {
    bytes.set(u32(item.length), at);
    bytes.set(item, at + 4);
    at += 4 + item.length;
  }
  return bytes;
}

/** Return the bytes that FS-1 hashes. @param {string} domain @param {Uint8Array[]} items */
export const frame = (domain, items) => concat(withLengths([utf8(domain)]), u32(items.length), withLengths(items));

/** Return H(domain, items) of FS-1. @param {string} domain @param {Uint8Array[]} items */
export const framedDigest = (domain, items) => sha256(frame(domain, items));

/**
 * Derive a unit modulo n that nobody chose.
 *
 * Spec: FS-3
 *
 * @param {bigint} n
 * @param {Uint8Array} label
 * @param {number} index
 */
export function hashToUnit(n, label, index) {
  const width = widthBelow(n);
  const start = [toBytes(n, width), label, u32(index)];
  for (let attempt = 0; ; attempt++) {
    const blocks = range(Math.ceil((width + 16) / 32)).map((block) =>
      framedDigest("evote/v1/hash-to-unit", [...start, u32(attempt), u32(block)]),
    );
    const value = toNumber(concat(...blocks).subarray(0, width + 16)) % n;
    if (gcd(n, value) === 1n) return value;
  }
}

/** Return γ_1 to γ_8, whose n-th roots the modulus certificate holds (MOD-7). @param {bigint} n */
export const rootChallenges = (n) => range(8, 1).map((i) => hashToUnit(n, utf8("gcd"), i));

/** Return y_1 to y_count, whose square roots it holds (MOD-8). @param {bigint} n Odd. @param {number} count */
export function squareChallenges(n, count) {
  const values = [];
  for (let index = 0; values.length < count; index++) {
    const value = hashToUnit(n, utf8("blum"), index);
    if (jacobi(value, n) === 1) values.push(value);
  }
  return values;
}

/** Return v, the base of all commitments to key shares (KEY-2), before its power 2Δ. @param {bigint} n */
export const commitmentRoot = (n) => hashToUnit(n, utf8("v"), 0);
