// SPDX-License-Identifier: Apache-2.0
// Agreeing on the key K_A of each tolerated set, from which all later shares follow without messages (DKG-P2, DKG-P3).

import { concat, equal, utf8 } from "../../../src/bytes.js";
import { ensure } from "../errors.js";
import { framedDigest, u32 } from "../hashing.js";
import { toBytes } from "../numbers.js";
import { TAG_BYTES } from "./encryption.js";
import { PseudorandomFunction } from "./replicated-sharing.js";

const EMPTY = new Uint8Array();

/**
 * Exchange and confirm the keys of the sets that this participant holds.
 *
 * @param {import("./session.js").Session} session
 * @param {Uint8Array} secret This participant's.
 * @returns {Promise<import("./replicated-sharing.js").SharingKeys>}
 * @throws {import("../../../src/errors.js").Refused} DKG-1, DKG-2, DKG-6
 */
export async function agreeOnSetKeys({ invitation, index, attempt, ownKey, encryptionKeys, broadcast }, secret) {
  const { structure, bits } = invitation;
  const { participants, holders } = structure;

  // DKG-P2. Every holder contributes, so a key with only honest holders is uniform. The last holder to post can bias any
  // other key, which the proof allows for: see "A choice of shares" in proofs/circle-secrecy.md.
  const source = new PseudorandomFunction(secret, "part");
  const own = holders.map((_, set) => toBytes(source.draw(set, 0, 256), 32));
  const plaintextFor = (/** @type {number} */ j) => concat(...structure.heldBy(index, j).map((set) => own[set]));
  const context = (/** @type {number} */ from, /** @type {number} */ to) => [attempt, utf8("parts"), u32(from), u32(to)];
  const parts = await broadcast(
    "parts",
    participants.map((j) => (j === index ? EMPTY : ownKey.encrypt(encryptionKeys[j - 1], plaintextFor(j), context(index, j)))),
    (sender) => participants.map((j) => (j === sender ? 0 : 32 * structure.heldBy(sender, j).length + TAG_BYTES)),
  );
  /** For each set, its holders' contributions in their order. @type {Uint8Array[][]} */
  const contributions = holders.map(() => []);
  for (const j of participants) {
    const plaintext = j === index ? plaintextFor(j) : ownKey.decrypt(encryptionKeys[j - 1], parts[j - 1][index - 1], context(j, index));
    ensure(plaintext, "DKG-6", "check-failed");
    structure.heldBy(index, j).forEach((set, i) => contributions[set].push(plaintext.subarray(32 * i, 32 * i + 32)));
  }
  const setKeys = new Map(
    structure.heldBy(index).map((set) => [set, framedDigest("evote/v1/circle-key", [attempt, u32(set), ...contributions[set]])]),
  );

  // DKG-P3. A cheater may have sent different contributions to different holders.
  const confirmations = await broadcast(
    "confirm",
    holders.map((_, set) => setKeys.get(set)).map((key) => (key ? framedDigest("evote/v1/circle-confirm", [key]) : EMPTY)),
    (sender) => holders.map((seats) => (seats.includes(sender) ? 32 : 0)),
  );
  const agree = (/** @type {number[]} */ seats, /** @type {number} */ set) =>
    seats.every((j) => equal(confirmations[j - 1][set], confirmations[seats[0] - 1][set]));
  ensure(holders.every(agree), "DKG-2", "check-failed");
  return { size: participants.length, index, bits, setKeys };
}
