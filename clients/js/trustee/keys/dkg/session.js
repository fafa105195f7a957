// SPDX-License-Identifier: Apache-2.0
// What the steps of a key generation share after round 1.

import { sum, toBytes, toNumber, widthBelow } from "../numbers.js";

/**
 * Post this participant's items in a round, and return everybody's, checked against their bounds (DKG-1).
 *
 * @typedef {(name: string, items: Uint8Array[], bounds: (sender: number) => import("./transcript.js").Bound[]) => Promise<Uint8Array[][]>} Broadcast
 */

/**
 * @typedef {object} Session
 * @property {import("./invitation.js").Invitation} invitation
 * @property {number} index This participant's seat.
 * @property {Uint8Array} attempt
 * @property {import("./encryption.js").EncryptionKey} ownKey Secret.
 * @property {Uint8Array[]} encryptionKeys Each participant's public X25519 key.
 * @property {Uint8Array[]} signingKeys Each participant's public Ed25519 key.
 * @property {Broadcast} broadcast
 * @property {import("../work.js").Work} work
 */

/** Write a number as an item, in the width of its modulus. @param {bigint} value @param {bigint} modulus */
export const toItem = (value, modulus) => toBytes(value, widthBelow(modulus));

/** Read the number at one position of everybody's items. @param {Uint8Array[][]} received @param {number} position From the end if negative. */
export const numbersAt = (received, position) => received.map((items) => toNumber(/** @type {Uint8Array} */ (items.at(position))));

/** Add up everybody's summands. @param {Uint8Array[][]} received @param {number} position @param {bigint} modulus */
export const sumAt = (received, position, modulus) => sum(numbersAt(received, position)) % modulus;
