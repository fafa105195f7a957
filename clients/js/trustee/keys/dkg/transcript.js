// SPDX-License-Identifier: Apache-2.0
// The signed messages of a key generation, and the hash chain that turns an untrusted relay into a broadcast (DKG-1).
//
// Every signature covers all earlier rounds. Participants who were shown different messages have different chains, so their
// signatures fail for each other in the next round.

import { concat, equal, utf8 } from "../../../src/bytes.js";
import { verifySignature } from "../../../src/ed25519.js";
import { sha256 } from "../../../src/hashes.js";
import { ensure } from "../errors.js";
import { framedDigest, u32, withLengths } from "../hashing.js";
import { toNumber, widthBelow } from "../numbers.js";

/** @typedef {bigint | number} Bound The form of an item: a bigint is the modulus of a number, and a number is a length in bytes. */

export const OPENING_ROUND = 0;
export const SIGNATURE_BYTES = 64;

/** @param {string} name The round's. @param {Uint8Array[]} items */
export const encodeBody = (name, items) => withLengths([utf8(name), ...items]);

/**
 * Split a message's body into the round's name and the items.
 *
 * @param {Uint8Array} body Untrusted.
 * @param {number} most Items.
 * @returns {Uint8Array[] | undefined} Undefined if it is malformed or has more items.
 */
export function decodeBody(body, most) {
  const lengths = new DataView(body.buffer, body.byteOffset, body.length);
  const fields = [];
  let at = 0;
  while (at + 4 <= body.length && fields.length <= most) {
    const start = at + 4;
    at = start + lengths.getUint32(at);
    fields.push(body.subarray(start, at));
  }
  return fields.length && at === body.length ? fields : undefined;
}

/** Tell whether there is one item for each bound, of the right width and range. @param {Uint8Array[]} items @param {Bound[]} bounds */
export const areWithinBounds = (items, bounds) =>
  items.length === bounds.length &&
  bounds.every((bound, i) =>
    typeof bound === "number" ? items[i].length === bound : items[i].length === widthBelow(bound) && toNumber(items[i]) < bound,
  );

/** @param {Uint8Array} message */
const bodyOf = (message) => message.subarray(SIGNATURE_BYTES);

/** One participant's record of the rounds of an attempt. All of it is public. */
export class Transcript {
  #invitation;
  /** The messages of round 1. @type {Uint8Array[]} */
  firstRound = [];
  /** Each participant's Ed25519 key, from round 1. @type {Uint8Array[]} */
  signingKeys = [];
  /** For each round, every participant's digest and signature: the evidence for blame. @type {Uint8Array[]} */
  view = [];

  /** @param {import("./invitation.js").Invitation} invitation */
  constructor(invitation) {
    this.#invitation = invitation;
    /** The chain before each round, and after the last. */
    this.chains = [invitation.digest];
  }

  get nextRound() {
    return this.chains.length;
  }

  /** The chain after round 1, which binds the invitation and all keys. Round 1 is only self-signed: see RMT-3. */
  get attempt() {
    return this.chains[1];
  }

  /** Return the message that carries a body. @param {import("../signing.js").SigningKey} key @param {number} round @param {number} sender @param {Uint8Array} body */
  async sign(key, round, sender, body) {
    return concat(await key.sign(await this.#statement(round, sender, body)), body);
  }

  /**
   * Tell whether a participant signed a message for the next round, or as an opening.
   *
   * @param {number} round
   * @param {number} sender
   * @param {Uint8Array} message Untrusted.
   */
  async isSigned(round, sender, message) {
    const key = round === 1 ? this.#announcedKey(message) : this.signingKeys[sender - 1];
    if (!key) return false;
    return verifySignature(key, await this.#statement(round, sender, bodyOf(message)), message.subarray(0, SIGNATURE_BYTES));
  }

  /**
   * Verify one message from each participant, append them as the next round, and return their items.
   *
   * @param {string} name The round's.
   * @param {Uint8Array[]} messages Untrusted.
   */
  async add(name, messages) {
    const [round, invitation] = [this.nextRound, this.#invitation];
    for (const seat of invitation.structure.participants)
      ensure(await this.isSigned(round, seat, messages[seat - 1]), "DKG-1", "damaged-message", invitation.nameAt(seat));
    // The round is recorded before its content is judged: a signed but malformed body is evidence against its sender.
    const digests = await Promise.all(messages.map((message) => sha256(bodyOf(message))));
    if (round === 1) {
      this.firstRound = messages;
      this.signingKeys = messages.map((message) => /** @type {Uint8Array} */ (this.#announcedKey(message)));
    }
    this.view.push(concat(...messages.flatMap((message, i) => [digests[i], message.subarray(0, SIGNATURE_BYTES)])));
    this.chains.push(framedDigest("evote/v1/circle-round", [this.chains[round - 1], ...digests]));
    return messages.map((message, i) => {
      const fields = this.#fields(message);
      ensure(fields && equal(fields[0], utf8(name)), "DKG-1", "malformed-message", invitation.nameAt(i + 1));
      return fields.slice(1);
    });
  }

  /** @param {Uint8Array} message */
  #fields(message) {
    return decodeBody(bodyOf(message), this.#invitation.batch + 1000);
  }

  /** Return the last item of a message of round 1. @param {Uint8Array} message */
  #announcedKey(message) {
    return this.#fields(message)?.slice(1).at(-1);
  }

  /** @param {number} round @param {number} sender @param {Uint8Array} body */
  async #statement(round, sender, body) {
    const chain = round === OPENING_ROUND ? this.attempt : this.chains[round - 1];
    return framedDigest("evote/v1/circle-message", [chain, u32(round), u32(sender), await sha256(body)]);
  }
}
