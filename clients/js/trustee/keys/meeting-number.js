// SPDX-License-Identifier: Apache-2.0
// The short authentication string of a key generation: nine digits by which participants compare their attempt aloud (RMT-3).
//
// A short hash of the attempt would not do: a relay can try keys until two attempts give the same digits. So the digits also
// depend on a random value from every participant, and everybody commits to theirs before anybody reveals one.

import { InputError } from "./errors.js";
import { framedDigest, u32 } from "./hashing.js";
import { toNumber } from "./numbers.js";

/** The length of a participant's random value, and of the commitment to it. */
export const VALUE_BYTES = 32;
const DAMM_TABLE = [
  "0317598642", "7092154863", "4206871359", "1750983426", "6123045978",
  "3674209581", "5869720134", "8945362017", "9438617205", "2581436790",
]; // prettier-ignore

/** Return the check digit, which detects one wrong digit, or two adjacent ones swapped. @param {string} digits */
export const dammDigit = (digits) => [...digits].reduce((interim, digit) => DAMM_TABLE[+interim][+digit], "0");

/** The seat keeps others from copying a commitment. @param {Uint8Array} attempt @param {number} seat @param {Uint8Array} value */
export const commitmentTo = (attempt, seat, value) => framedDigest("evote/v1/circle-commit", [attempt, u32(seat), value]);

/** Return the nine digits. @param {Uint8Array} attempt @param {Uint8Array[]} values Every participant's. */
export function meetingNumber(attempt, values) {
  const digits = String(toNumber(framedDigest("evote/v1/circle-number", [attempt, ...values])) % 10n ** 8n).padStart(8, "0");
  return digits + dammDigit(digits);
}

/** Write the nine digits as they are shown and read aloud. @param {string} digits */
export const formatNumber = (digits) => digits.replace(/(...)(...)(...)/, "$1 $2 $3");

/**
 * Return the nine digits that somebody typed, without spaces and hyphens.
 *
 * @param {string} typed
 * @throws {InputError} "number-length", "number-mistyped"
 */
export function readTypedNumber(typed) {
  const digits = typed.replace(/[\s-]/g, "");
  if (!/^[0-9]{9}$/.test(digits)) throw new InputError("RMT-3", "number-length");
  if (dammDigit(digits) !== "0") throw new InputError("RMT-3", "number-mistyped");
  return digits;
}
