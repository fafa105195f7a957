// SPDX-License-Identifier: Apache-2.0
// One trustee's or observer's part in a key meeting: the distributed key generation, in the order that RMT-3 and RMT-7 require.

import { base64url, equal } from "../../src/bytes.js";
import { canonicalBytes } from "../../src/documents.js";
import { CouldNotCheck, Refused } from "../../src/errors.js";
import { Participant } from "./dkg/participant.js";
import { OPENING_ROUND } from "./dkg/transcript.js";
import { InputError, ensure, refusal } from "./errors.js";
import { VALUE_BYTES, commitmentTo, formatNumber, meetingNumber, readTypedNumber } from "./meeting-number.js";
import { randomBytes } from "./numbers.js";
import { Relay } from "./relay.js";
import { openShare, sealShare } from "./share-file.js";

/**
 * @typedef {"new" | "joining" | "entry" | "ticks" | "search" | "custody" | "signing" | "done" | "ended"} Stage
 *
 * @typedef {object} MeetingProgress
 * @property {"keys" | "number" | "prepare" | "search" | "finish" | "sign"} step
 * @property {string[]} awaited The names of those whose message is missing; empty while this device computes.
 * @property {number} candidates How many have been tried. The search is memoryless, so this says nothing about the rest.
 * @property {boolean} offline Whether the server is not answering. The meeting keeps trying.
 *
 * @typedef {object} MeetingOptions
 * @property {import("../workers.js").WorkerPool} pool
 * @property {AbortSignal} [signal] Leaves the meeting, without an opening.
 * @property {(progress: MeetingProgress) => void} [onProgress]
 * @property {import("./work.js").Waiting["sleep"]} [sleep]
 * @property {{secret?: Uint8Array, seed?: Uint8Array}} [fixed] Replaces fresh randomness; only for tests.
 */

const CHAIR = 1;

/**
 * One attempt at a key. The calls come in this order, and one that comes at another stage throws and changes nothing:
 *
 * | stage | call |
 * |---|---|
 * | `new` | `join` |
 * | `entry` | `enterNumber`; the chair skips this stage |
 * | `ticks` | `tick` for every other seat, then `makeKey` |
 * | `custody` | `sealShare` and `proveCustody`, which an observer skips; then `finish` |
 *
 * A failure of `join`, `makeKey` or `finish`, or a different number, is final: the stage is `ended`, and a verdict opens the
 * attempt (RMT-5). Nothing here starts another attempt. Network failures are retried for as long as it takes.
 */
export class KeyMeeting {
  #api;
  #invitation;
  #seat;
  #work;
  #onProgress;
  #stop = new AbortController();
  #relay;
  #participant;
  /** @type {Stage} */
  #stage = "new";
  /** @type {MeetingProgress} */
  #progress = { step: "keys", awaited: [], candidates: 0, offline: false };
  #digits = "";
  #numberShown = false;
  /** @type {Set<number>} */
  #ticked = new Set();
  /** @type {Awaited<ReturnType<Participant["generateKey"]>> | undefined} */
  #output;
  /** The last share file that was made. @type {Uint8Array | undefined} */
  #file;
  #custodyProved = false;
  /** @type {Promise<void> | undefined} */
  #ending;
  /** @type {Uint8Array | undefined} */
  #opening;
  /** Why the meeting ended. @type {unknown} */
  error;
  /** Whether the server has taken this participant's opening. */
  opened = false;

  /**
   * @param {import("../api.js").Api} api
   * @param {import("./dkg/invitation.js").Invitation} invitation From `readInvitation`.
   * @param {number} seat From `invitation.seatOf`.
   * @param {MeetingOptions} options
   * @throws {Refused} "absent-trustees"
   */
  constructor(api, invitation, seat, { pool, signal, onProgress, sleep, fixed }) {
    ensure(!invitation.absent.length, "RMT-1", "absent-trustees");
    if (!invitation.structure.participants.includes(seat)) throw new RangeError("The invitation has no such seat.");
    this.#api = api;
    this.#invitation = invitation;
    this.#seat = seat;
    this.#work = { pool, signal: this.#stop.signal };
    this.#onProgress = onProgress;
    /** @type {import("./dkg/participant.js").Channel} */
    const channel = (round, message) =>
      this.#relay.exchange(
        round,
        message,
        (sender, read) => this.#participant.transcript.isSigned(round, sender, read),
        (name) => refusal("DKG-1", "damaged-message", name),
      );
    /** @type {Participant} */
    this.#participant = new Participant(invitation, seat, channel, this.#work, fixed);
    /** @type {Relay} */
    this.#relay = new Relay(api, invitation, seat, (sender, read) => this.#participant.transcript.isSigned(OPENING_ROUND, sender, read), {
      signal: this.#stop.signal,
      sleep,
      onWait: (seats, offline) => this.#report({ awaited: seats.map((j) => invitation.nameAt(j)), offline }),
    });
    const leave = () => this.#end(signal?.reason, false);
    if (signal?.aborted) leave();
    else signal?.addEventListener("abort", leave, { once: true });
  }

  get stage() {
    return this.#stage;
  }

  /** The number, in three groups. Only the chair has it before typing it, so that nobody can copy it from their own screen. */
  get number() {
    return this.#numberShown ? formatNumber(this.#digits) : undefined;
  }

  /** The other seats that have not been heard to read the same number. */
  get unticked() {
    return this.#invitation.structure.participants.filter((seat) => seat !== this.#seat && !this.#ticked.has(seat));
  }

  /** Exchange keys with everybody, and then the random values from which the number follows (DKG-P1; RMT-3, steps 1 to 4). */
  async join() {
    const seat = this.#seat;
    await this.#run("new", "joining", seat === CHAIR ? "ticks" : "entry", async () => {
      this.#report({ step: "keys" });
      await this.#participant.exchangeKeys();
      this.#report({ step: "number" });
      const [{ attempt }, value] = [this.#participant.transcript, randomBytes(VALUE_BYTES)];
      // The value is revealed only once every commitment has been read, and they are never read again.
      const commitments = await this.#relay.exchange(
        "commit",
        commitmentTo(attempt, seat, value),
        (_, read) => read.length === VALUE_BYTES,
        (name) => refusal("RMT-3", "damaged-message", name),
      );
      const values = await this.#relay.exchange(
        "reveal",
        value,
        (sender, read) => read.length === VALUE_BYTES && equal(commitmentTo(attempt, sender, read), commitments[sender - 1]),
        (name) => refusal("RMT-3", "wrong-reveal", name),
      );
      this.#digits = meetingNumber(attempt, values);
      this.#numberShown = seat === CHAIR;
    });
  }

  /**
   * Compare the number that the chair has read out (step 5).
   *
   * @param {string} typed
   * @throws {InputError} A slip, which may be corrected.
   * @throws {Refused} "different-number". This is final: with a second try, a dishonest chair could read one number to each
   *   of two trustees, and run a separate attempt with each.
   */
  async enterNumber(typed) {
    this.#expect("entry");
    if (readTypedNumber(typed) !== this.#digits) {
      await this.abandon();
      throw this.error;
    }
    this.#numberShown = true;
    this.#stage = "ticks";
  }

  /** Record that a participant was heard to read back the same number (step 6). @param {number} seat */
  tick(seat, heard = true) {
    this.#expect("ticks");
    if (heard) this.#ticked.add(seat);
    else this.#ticked.delete(seat);
  }

  /** Generate the key, once every other seat is ticked (step 7; DKG-P2 to DKG-P10), and return it. */
  async makeKey() {
    this.#expect("ticks");
    if (this.unticked.length) throw new Error("Round 2 waits until every other participant is ticked.");
    return this.#run("ticks", "search", "custody", async () => {
      await this.#relay.verifyNoOpening();
      const output = await this.#participant.generateKey((step, candidates) => this.#report({ step, candidates }));
      this.#expect("search");
      this.#output = output;
      return output.keys;
    });
  }

  /** Return this trustee's share file, to be stored. A second call replaces the first. @param {string} code From `randomCode`. */
  async sealShare(code) {
    const { keys, trustee, secret } = this.#ownShare();
    const file = await sealShare(keys, trustee, secret, code, this.#work);
    this.#expect("custody");
    this.#file = file;
    this.#custodyProved = false;
    return file.slice();
  }

  /**
   * Open the stored share file with the code as the trustee typed it (RMT-7). The share is still in memory, so after a failure
   * both this and `sealShare` can be called again.
   *
   * @param {Uint8Array} stored Read back from where it is kept.
   * @param {string} typed
   * @throws {InputError} "wrong-code", or "other-file" if it is not the file that `sealShare` returned last.
   */
  async proveCustody(stored, typed) {
    const { keys } = this.#ownShare();
    const file = this.#file;
    if (!file || !equal(stored, file)) throw new InputError("RMT-7", "other-file");
    const share = await openShare(file, typed, keys, this.#work);
    this.#expect("custody");
    this.#custodyProved = file === this.#file;
    return share;
  }

  /** Sign for the key, wait for everybody's signature, and return the verified `circle.json` (DKG-P11). */
  async finish() {
    this.#expect("custody");
    if (this.#output?.secret && !this.#custodyProved) throw new Error("A trustee signs only after reopening their share file.");
    return this.#run("custody", "signing", "done", async () => {
      this.#output = undefined;
      this.#report({ step: "sign" });
      await this.#relay.verifyNoOpening();
      return this.#participant.signKey();
    });
  }

  /**
   * Look for another participant's refusal, while the meeting waits for the user. A network failure is ignored.
   *
   * @throws The meeting's `error`, once it has ended. An opening that the server has not taken is posted again.
   */
  async poll() {
    if (this.#stage === "ended") await this.#ending?.then(() => this.#postOpening());
    const waiting = () => ["entry", "ticks", "custody"].includes(this.#stage);
    if (waiting())
      await this.#relay.pollOpenings().catch((error) => (error instanceof CouldNotCheck || !waiting() ? undefined : this.#end(error)));
    if (this.#stage === "ended") throw this.error;
  }

  /** End the attempt because a different number was read out, and open it. */
  abandon() {
    return this.#end(refusal("RMT-3", "different-number"));
  }

  /**
   * Return an `opened.json` with this participant's opening; undefined if there is none. The relay can drop an opening, so
   * this copy is how a participant shows that they did open.
   */
  openedFile() {
    const opening = this.#opening;
    if (!opening) return undefined;
    const first = this.#participant.transcript.firstRound.map(base64url);
    const openings = first.map((_, i) => (i + 1 === this.#seat ? base64url(opening) : ""));
    return canonicalBytes({ type: "evote/circle-opened", version: 2, invitation: this.#invitation.document, first, openings });
  }

  #ownShare() {
    this.#expect("custody");
    const { keys, secret } = this.#output ?? {};
    const trustee = keys?.trustee(this.#invitation.participants[this.#seat - 1].trustee);
    if (!keys || !trustee || !secret) throw new Error("An observer has no key share.");
    return { keys, trustee, secret };
  }

  /** @param {Stage} stage */
  #expect(stage) {
    if (this.#stage === "ended") throw this.error;
    if (this.#stage !== stage) throw new Error(`This needs the stage ${stage}, not ${this.#stage}.`);
  }

  /**
   * Run rounds of the protocol. They are never repeated: a second answer from the same secret could reveal the key.
   *
   * @template T
   * @param {Stage} before
   * @param {Stage} during
   * @param {Stage} after
   * @param {() => Promise<T>} rounds
   */
  async #run(before, during, after, rounds) {
    this.#expect(before);
    this.#stage = during;
    try {
      const result = await rounds();
      this.#expect(during);
      this.#stage = after;
      return result;
    } catch (error) {
      await this.#end(error);
      throw this.error;
    }
  }

  /** End the meeting, once. Only a verdict opens the attempt. @param {unknown} error */
  #end(error, isVerdict = error instanceof Refused) {
    if (this.#stage === "done") return Promise.resolve();
    if (this.#ending) return this.#ending;
    this.#stage = "ended";
    this.error = error;
    this.#output = undefined;
    this.#stop.abort(error);
    const open = async () => {
      if (isVerdict) this.#opening = await this.#participant.opening();
      await this.#postOpening();
    };
    return (this.#ending = open());
  }

  async #postOpening() {
    if (!this.#opening || this.opened) return;
    try {
      await this.#api.putMessage(this.#invitation.name, OPENING_ROUND, this.#seat, this.#opening);
      this.opened = true;
    } catch {
      // The verdict stands whether or not the server takes the opening, and `opened` says which.
    }
  }

  /** @param {Partial<MeetingProgress>} change */
  #report(change) {
    this.#progress = { ...this.#progress, ...change };
    this.#onProgress?.(this.#progress);
  }
}
