// SPDX-License-Identifier: Apache-2.0
// One participant of a distributed key generation, from a fresh secret to the signed key (DKG-P1 to DKG-P11).
//
// It does no I/O, and does not authenticate round 1: `KeyMeeting` adds both.

import { base64url, equal, hex, readBase64url } from "../../../src/bytes.js";
import { canonicalBytes } from "../../../src/documents.js";
import { CIRCLE } from "../documents.js";
import { ensure } from "../errors.js";
import { framedDigest } from "../hashing.js";
import { circleStatement, verifyCircle } from "../key-record.js";
import { randomBytes } from "../numbers.js";
import { areDistinct } from "../policy.js";
import { SigningKey } from "../signing.js";
import { Dealing } from "./deal.js";
import { EncryptionKey, isEncryptionKey } from "./encryption.js";
import { certifyAndInvert, workingModulus } from "./inversion.js";
import { findModulus } from "./search.js";
import { toItem } from "./session.js";
import { agreeOnSetKeys } from "./set-keys.js";
import { OPENING_ROUND, SIGNATURE_BYTES, Transcript, areWithinBounds, encodeBody } from "./transcript.js";

/**
 * Post a message in a round, and return every participant's, in their order. The others' are untrusted.
 *
 * @typedef {(round: number, message: Uint8Array) => Promise<Uint8Array[]>} Channel
 * @typedef {(step: "prepare" | "search" | "finish", candidates: number) => void} StepCallback
 */

/**
 * Call `exchangeKeys`, `generateKey` and `signKey`, once each; after any error, only `opening`.
 *
 * The secrets exist only in this object, and no round is ever answered twice: two answers could reveal the factors of n.
 */
export class Participant {
  #invitation;
  #index;
  #channel;
  #work;
  #secret;
  #seed;
  /** @type {Promise<SigningKey>} */
  #signingKey;
  /** @type {import("./session.js").Session | undefined} */
  #session;
  /** The key that everybody has accepted. @type {import("../key-record.js").KeyRecord | undefined} */
  #accepted;
  #lastRound = 0;
  #opened = false;

  /**
   * @param {import("./invitation.js").Invitation} invitation
   * @param {number} index This participant's seat.
   * @param {Channel} channel
   * @param {import("../work.js").Work} work
   * @param {{secret?: Uint8Array, seed?: Uint8Array}} [fixed] Replaces fresh randomness; for test vectors.
   */
  constructor(invitation, index, channel, { pool, signal }, { secret = randomBytes(32), seed = randomBytes(32) } = {}) {
    this.#invitation = invitation;
    this.#index = index;
    this.#channel = channel;
    this.#work = { pool, signal };
    this.#secret = secret;
    // The signing key does not follow from the secret, so an opening lets nobody forge evidence.
    this.#seed = seed;
    this.#signingKey = SigningKey.of(seed);
    this.transcript = new Transcript(invitation);
  }

  /** Announce fresh public keys, which fixes the attempt (DKG-P1). */
  async exchangeKeys() {
    const [invitation, { transcript }] = [this.#invitation, this];
    const ownKey = new EncryptionKey(framedDigest("evote/v1/circle-x25519", [this.#secret]));
    const received = await this.broadcast("keys", [ownKey.public, (await this.#signingKey).public], () => [32, 32]);
    const encryptionKeys = received.map(([key]) => key);
    encryptionKeys.forEach((key, i) => ensure(isEncryptionKey(key), "DKG-1", "malformed-message", invitation.nameAt(i + 1)));
    // A repeated X25519 key would give two participants the same secrets.
    const absentKeys = invitation.absent.flatMap((keys) => [keys.box_key, keys.signing_key].map(readBase64url));
    ensure(areDistinct([...received.flat(), ...absentKeys].map(hex)), "DKG-1", "check-failed");
    const { attempt, signingKeys } = transcript;
    const broadcast = this.broadcast.bind(this);
    this.#session = { invitation, index: this.#index, attempt, ownKey, encryptionKeys, signingKeys, broadcast, work: this.#work };
  }

  /**
   * Run DKG-P2 to DKG-P10, and return the key that everybody has accepted, with this trustee's secrets.
   *
   * @param {StepCallback} [onStep]
   * @returns {Promise<{keys: import("../key-record.js").KeyRecord, secret?: import("../share-file.js").ShareSecret}>}
   */
  async generateKey(onStep = () => {}) {
    const session = this.#session;
    if (!session) throw new Error("A key is generated once, after round 1.");
    this.#session = undefined;
    let tried = 0;
    onStep("prepare", tried);
    const sharingKeys = await agreeOnSetKeys(session, this.#secret);
    const found = await findModulus(session, sharingKeys, (count) => onStep("search", (tried = count)));
    onStep("finish", tried + this.#invitation.batch);
    const dealing = new Dealing(session, sharingKeys);
    const certified = await certifyAndInvert(session, sharingKeys, found, dealing.delta, dealing.constants());
    const { keys, share } = await dealing.deal(found.n, certified);

    // DKG-P10. Some checks can be made by one participant alone, so the key counts only if every one of them accepts.
    const accepted = [keys.bytes, toItem(certified.offset, workingModulus(keys.bits))];
    const agrees = (/** @type {Uint8Array[]} */ items) => items.length === 2 && items.every((item, i) => equal(item, accepted[i]));
    ensure((await this.broadcast("accept", accepted)).every(agrees), "DKG-7", "check-failed");
    this.#accepted = keys;
    return share === undefined ? { keys } : { keys, secret: { share, seed: this.#seed } };
  }

  /** Forget the secret, sign for the key, and return the verified `circle.json` (DKG-P11, DKG-9). */
  async signKey() {
    const keys = this.#accepted;
    if (!keys || this.#opened) throw new Error("Only a key that everybody has accepted is signed.");
    // A participant either signs or reveals their secret, never both. So a key with all signatures was not revealed.
    this.#accepted = undefined;
    this.#secret = new Uint8Array();
    const { participants, absent, acceptsUnreviewed } = this.#invitation;
    const circle = {
      type: CIRCLE.type,
      version: 2,
      attempt: base64url(this.transcript.attempt),
      keys: base64url(keys.digest),
      accepts_unreviewed: acceptsUnreviewed,
      participants: participants.map((person, i) => ({ ...person, key: base64url(this.transcript.signingKeys[i]), signature: "" })),
      absent: absent.map(({ trustee, signature }) => ({ trustee, signature })),
    };
    const received = await this.broadcast("joined", [await (await this.#signingKey).sign(circleStatement(circle))]);
    received.forEach((items, i) => {
      ensure(areWithinBounds(items, [SIGNATURE_BYTES]), "DKG-9", "malformed-message", participants[i].name);
      circle.participants[i].signature = base64url(items[0]);
    });
    const bytes = canonicalBytes(circle);
    await verifyCircle(keys, bytes);
    return bytes;
  }

  /**
   * Give up the attempt, and return the message from which a cheater can be found: the secret, and everything that was signed.
   * After `signKey`, the secret is empty. Undefined if round 1 was never complete.
   */
  async opening() {
    this.#opened = true;
    const { transcript } = this;
    if (!transcript.attempt) return undefined;
    const body = encodeBody("opening", [this.#secret, ...transcript.view]);
    return transcript.sign(await this.#signingKey, OPENING_ROUND, this.#index, body);
  }

  /**
   * Post items in the next round, and return everybody's.
   *
   * @param {string} name The round's.
   * @param {Uint8Array[]} items
   * @param {(sender: number) => import("./transcript.js").Bound[]} [bounds] The form of a sender's items.
   */
  async broadcast(name, items, bounds) {
    const round = this.transcript.nextRound;
    if (round === this.#lastRound) throw new Error("A round is answered only once.");
    this.#lastRound = round;
    const message = await this.transcript.sign(await this.#signingKey, round, this.#index, encodeBody(name, items));
    if (this.#opened) throw new Error("The attempt was given up.");
    const messages = await this.#channel(round, message);
    const own = this.#invitation.nameAt(this.#index);
    ensure(equal(messages[this.#index - 1], message), "DKG-1", "damaged-message", own);
    const received = await this.transcript.add(name, messages);
    received.forEach((sent, i) =>
      ensure(!bounds || areWithinBounds(sent, bounds(i + 1)), "DKG-1", "malformed-message", this.#invitation.nameAt(i + 1)),
    );
    return received;
  }
}
