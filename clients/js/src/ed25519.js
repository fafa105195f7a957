// SPDX-License-Identifier: Apache-2.0
// Signatures, under the interpretation of RFC 8032 that the specification requires (ENC-4).

import { concat, equal } from "./bytes.js";
import { Point } from "./vendor/noble-ed25519.js"; // not lazily: Vite cannot split a worker into chunks by default

const P = 2n ** 255n - 19n;
const L = 2n ** 252n + 27742317777372353535851937790883648493n;
const W = 0x05fc536d880238b13933c6d305acdfd5f098eff289f4c345b027b2c28f95e826n;
const SMALL = [0n, 1n, P - 1n, W, P - W];

/** @param {Uint8Array} bytes */
const littleEndian = (bytes) => bytes.reduceRight((value, byte) => (value << 8n) | BigInt(byte), 0n);

/**
 * Return whether a public key is written canonically and not of small order: under such a key anybody can sign.
 *
 * Spec: ENC-4
 *
 * @param {Uint8Array} key 32 bytes.
 */
export function isUsableKey(key) {
  const y = littleEndian(key) & (2n ** 255n - 1n);
  return key.length === 32 && y < P && !SMALL.includes(y);
}

/**
 * Return whether a signature verifies.
 *
 * Spec: ENC-4
 *
 * @param {Uint8Array} key Usable.
 * @param {Uint8Array} message
 * @param {Uint8Array} signature
 */
export async function verifySignature(key, message, signature) {
  if (signature.length !== 64 || littleEndian(signature.subarray(32)) >= L || !isUsableKey(key)) return false;
  const native = await importKey(key);
  const right = native && (await crypto.subtle.verify("Ed25519", native, buffer(signature), buffer(message)));
  return right || verifyByPoints(key, message, signature); // some browsers refuse an R of small order, ENC-4 does not
}

/** @param {Uint8Array} bytes @returns {BufferSource} */
const buffer = (bytes) => /** @type {BufferSource} */ (bytes);

/** @param {Uint8Array} key */
async function importKey(key) {
  try {
    return await crypto.subtle.importKey("raw", buffer(key), "Ed25519", false, ["verify"]);
  } catch {
    return undefined; // this browser has no Ed25519, or the key is not a curve point
  }
}

/**
 * Verify a signature with @noble/ed25519. This is slower, but works in every browser and is authoritative.
 *
 * @param {Uint8Array} key
 * @param {Uint8Array} message
 * @param {Uint8Array} signature
 */
export async function verifyByPoints(key, message, signature) {
  const r = signature.subarray(0, 32);
  const digest = await crypto.subtle.digest("SHA-512", buffer(concat(r, key, message)));
  const k = littleEndian(new Uint8Array(digest)) % L;
  const s = littleEndian(signature.subarray(32));
  try {
    const negated = Point.fromBytes(key).negate().multiply(k, false);
    return equal(Point.BASE.multiply(s, false).add(negated).toBytes(), r);
  } catch {
    return false; // the key is not a curve point
  }
}
