// SPDX-License-Identifier: Apache-2.0
// The rounds of one attempt at a key, over the trustee API. The relay is not trusted, and has no deadlines (RMT-4, RMT-5).

import { Refused, ServiceError } from "../../src/errors.js";
import { OPENING_ROUND } from "./dkg/transcript.js";
import { AttemptReplaced, refusal } from "./errors.js";
import { VALUE_BYTES } from "./meeting-number.js";
import { pause, retrying } from "./work.js";

/**
 * @typedef {import("../api.js").Round} Round
 * @typedef {(sender: number, message: Uint8Array) => boolean | Promise<boolean>} MessageTest
 * @typedef {(awaited: number[], offline: boolean) => void} WaitCallback
 */

/** Milliseconds between two polls that bring nothing, in case the server does not hold them. */
const POLL = 250;
/** What an oversized message is read as. No test accepts it. */
const UNREADABLE = new Uint8Array();

export class Relay {
  #api;
  #invitation;
  #seat;
  #isOpening;
  #options;

  /**
   * @param {import("../api.js").Api} api
   * @param {import("./dkg/invitation.js").Invitation} invitation
   * @param {number} seat
   * @param {MessageTest} isOpening Whether a participant signed this opening for this attempt.
   * @param {import("./work.js").Waiting & {onWait: WaitCallback}} options
   */
  constructor(api, invitation, seat, isOpening, options) {
    this.#api = options.signal ? api.until(options.signal) : api;
    this.#invitation = invitation;
    this.#seat = seat;
    this.#isOpening = isOpening;
    this.#options = options;
  }

  /**
   * Post a message, and wait for everybody's. This participant's own comes from memory, never from the relay.
   *
   * A message that fails its test is read a second time before it is refused, since the fault may be the network's (ANS-1).
   *
   * @param {Round} round
   * @param {Uint8Array} message
   * @param {MessageTest} isValid
   * @param {(name: string) => Refused} refuse Makes the verdict on a sender's invalid message.
   * @throws {Refused} That verdict, "refused-by-other" or "seat-taken".
   * @throws {AttemptReplaced}
   */
  async exchange(round, message, isValid, refuse) {
    const [{ name, structure }, seat] = [this.#invitation, this.#seat];
    const received = new Map([[seat, message]]);
    const suspects = new Set();
    const awaited = () => structure.participants.filter((j) => !received.has(j));
    for (let posted = false, polls = 0; ; polls++) {
      // Sending the same bytes again is harmless, so a post is repeated until the relay lists it.
      if (!posted) await this.#ask(() => this.#api.putMessage(name, round, seat, message), awaited);
      const senders = await this.#ask(() => this.#api.senders(name, round, polls > 0), awaited);
      posted = senders.includes(seat);
      const fresh = awaited().filter((j) => senders.includes(j));
      const messages = await Promise.all(fresh.map((j) => this.#ask(() => this.#read(round, j), awaited)));
      for (const [i, sender] of fresh.entries()) {
        const read = messages[i];
        if (!read) continue;
        if (await isValid(sender, read)) received.set(sender, read);
        else if (suspects.has(sender)) throw refuse(this.#invitation.nameAt(sender));
        else suspects.add(sender);
      }
      if (posted && !awaited().length) {
        this.#options.onWait([], false);
        return structure.participants.map((j) => /** @type {Uint8Array} */ (received.get(j)));
      }
      await this.verifyNoOpening();
      this.#options.onWait(awaited(), false);
      if (polls > 0) await pause(POLL, this.#options);
    }
  }

  /** Throw "refused-by-other" if a participant has opened the attempt. What they did not sign is ignored. */
  verifyNoOpening() {
    return this.#ask(() => this.#findOpening());
  }

  /** Like `verifyNoOpening`, but a network failure throws `CouldNotCheck` and is not retried. */
  pollOpenings() {
    return this.#findOpening().catch(explain);
  }

  async #findOpening() {
    const senders = await this.#api.senders(this.#invitation.name, OPENING_ROUND);
    for (const sender of this.#invitation.structure.participants.filter((j) => senders.includes(j))) {
      const message = await this.#read(OPENING_ROUND, sender);
      if (message && (await this.#isOpening(sender, message)))
        throw refusal("RMT-5", "refused-by-other", this.#invitation.nameAt(sender));
    }
  }

  /** @param {Round} round @param {number} sender */
  async #read(round, sender) {
    const { name, batch, bits } = this.#invitation;
    const limit = typeof round === "number" ? batch * (bits / 8 + 4) + (4 << 20) : VALUE_BYTES;
    try {
      return await this.#api.message(name, round, sender, limit);
    } catch (error) {
      if (error instanceof Refused) return UNREADABLE;
      throw error;
    }
  }

  /** @template T @param {() => Promise<T>} requests @param {() => number[]} [awaited] */
  #ask(requests, awaited = () => []) {
    return retrying(requests, this.#options, () => this.#options.onWait(awaited(), true)).catch(explain);
  }
}

/** Give the server's final answers their meaning. @param {unknown} error @returns {never} */
function explain(error) {
  const status = error instanceof ServiceError && !error.passing ? error.status : 0;
  if (status === 409) throw refusal("DKG-1", "seat-taken");
  if (status === 404 || status === 410) throw new AttemptReplaced();
  throw error;
}
