// SPDX-License-Identifier: Apache-2.0
// SHA-256, and what is hashed with it (FS, BRD-1).

import { concat, readNumber, u32be, utf8, writeNumber } from "./bytes.js";
import { gcd } from "./arithmetic.js";

/** @param {Uint8Array} bytes */
export const sha256 = async (bytes) =>
  new Uint8Array(await crypto.subtle.digest("SHA-256", /** @type {BufferSource} */ (bytes)));

/** @param {Uint8Array} bytes */
const framed = (bytes) => [u32be(bytes.length), bytes];

/**
 * Hash a domain and a list of byte strings unambiguously.
 *
 * Spec: FS-1
 *
 * @param {string} domain Begins with `evote/v1/`.
 * @param {Uint8Array[]} items
 */
export const framedDigest = (domain, items) =>
  sha256(concat(...framed(utf8(domain)), u32be(items.length), ...items.flatMap(framed)));

/**
 * Derive a unit modulo n that nobody chose.
 *
 * Spec: FS-3
 *
 * @param {bigint} n A whole number of bytes long.
 * @param {Uint8Array} label
 * @param {number} index
 */
export async function hashToUnit(n, label, index) {
  const width = n.toString(16).length / 2;
  const blocks = Math.ceil((width + 16) / 32);
  for (let attempt = 0; ; attempt++) {
    const items = [writeNumber(n, width), label, u32be(index), u32be(attempt)];
    const digests = Array.from({ length: blocks }, (_, t) =>
      framedDigest("evote/v1/hash-to-unit", [...items, u32be(t)]),
    );
    const value = readNumber(concat(...(await Promise.all(digests))).slice(0, width + 16)) % n;
    if (gcd(n, value) === 1n) return value;
  }
}

/**
 * Return the hash of an entry of the log.
 *
 * Spec: BRD-1
 *
 * @param {Uint8Array} entry
 */
export const leafHash = (entry) => sha256(concat(Uint8Array.of(0), entry));

/**
 * @param {Uint8Array} left
 * @param {Uint8Array} right
 */
export const nodeHash = (left, right) => sha256(concat(Uint8Array.of(1), left, right));
