// SPDX-License-Identifier: Apache-2.0
// The voter's side of the web API (WEB). It verifies the service's responses instead of trusting them.

import { notUnderstood } from "./answers.js";
import { encryptBallot, preparedOf, sectionsOf } from "./ballot.js";
import { base64url, equal, hex, readHex, readText } from "./bytes.js";
import { cancellable, throwIfAborted } from "./cancel.js";
import { verifyDevice } from "./device.js";
import { canonicalBytes } from "./documents.js";
import { Election } from "./election.js";
import { CouldNotCheck, Refused, ServiceError, require } from "./errors.js";
import { verifyModulus } from "./key.js";
import { findBallot, proveBallot, verifyAmendments } from "./log.js";
import { readCheckpoint } from "./notes.js";
import { isRare, verifyPlace } from "./place.js";
import { readCode, readReference, verifyReceipt } from "./reference.js";
import { ATTEMPTS, Service, absent, patiently, pause } from "./service.js";
import { pinnedId, verifySettings } from "./settings.js";

export { ServiceError }; // the first release exported it from here

const MOST_AMENDMENTS = 100;
const PRESENCES = ["found", "pending", "missing", "unknown"];
const WITHOUT_RECEIPTS = ["closed", "tallied"];
const MOVED = "The service changed the voter, counting unit or weight of this vote.";

/**
 * @typedef {object} Receipt
 * @property {string} contest
 * @property {string} reference Compact form.
 * @property {string} code
 * @property {number} publishBy Deadline for the ballot to appear in the log, in POSIX seconds.
 */

/**
 * The result of checking a reference that this election signed.
 *
 * @typedef {object} Verdict
 * @property {"found" | "pending" | "missing" | "unknown" | "unread"} presence `found`: in the box. `pending`: due by
 *   `publishBy`. `missing`: provably absent. `unknown`: absent, but there is no reference or its signing key was stolen.
 *   `unread`: the log could not be read.
 * @property {boolean} overdue Pending, but late according to this device's clock, which proves nothing.
 * @property {"device" | "service"} by Who read the log.
 * @property {string} contest
 * @property {number} publishBy
 * @property {number} index Position in the log, or -1.
 * @property {string} [section] Where the ballot is counted, in the service's words; only if it read the log, and names one.
 */

/** @typedef {import("./ballot.js").Prepared} Prepared */
/** @typedef {import("./cancel.js").CallOptions} CallOptions */

/**
 * @typedef {object} VoteOptions
 * @property {(done: number, of: number) => void} [progress] Called as encryption advances.
 * @property {(code: string) => void} [copied] Called with the short code of a ballot that somebody copied.
 * @property {AbortSignal} [signal] Cancels the call. A ballot that is already on its way may still be counted.
 */

/**
 * A verified election.
 *
 * @typedef {object} Opened
 * @property {string} id In hexadecimal.
 * @property {import("./kinds.js").Manifest} manifest
 * @property {import("./election.js").InForce} inForce
 */

/**
 * The voter a ballot is cast for, and how it is counted.
 *
 * @typedef {object} Place
 * @property {string} voter Id.
 * @property {string[]} sections See `Prepared`.
 * @property {number} weight
 * @property {boolean} rare Few voters have this weight: the result may reveal the vote.
 */

/** Casts and checks ballots on the calling thread. In a page, prefer `BackgroundClient`. */
export class Client {
  #service;
  #voter;
  #holder;
  /** @type {Election | undefined} */
  #election;
  /**
   * The last checkpoint that this device verified.
   *
   * @type {{ head: import("./notes.js").Checkpoint, note: Uint8Array } | undefined}
   */
  #seen;
  /** The last checkpoint received, valid or not. @type {Uint8Array | undefined} */
  #shown;
  /** The checkpoint up to which the amendments were compared with the log. @type {Uint8Array | undefined} */
  #compared;
  /** Ballots that were sent and have no receipt yet, by contest. @type {Map<string, Prepared>} */
  #sent = new Map();
  /** The place shown to the voter, by contest. @type {Map<string, import("./ballot.js").Slot>} */
  #told = new Map();

  /**
   * @param {string} api URL of the web API, including `/v1`.
   * @param {typeof fetch} [request]
   * @param {import("./settings.js").ClientOptions} [options]
   */
  constructor(api, request = (...given) => fetch(...given), { voter, holder, timeout } = {}) {
    verifySettings(api, { voter, holder, timeout });
    if (typeof request !== "function") throw new TypeError("The second argument must be a fetch function. Options come third.");
    this.#service = new Service(api, (...given) => request(...given), timeout); // browsers reject fetch called as a method
    this.#voter = voter;
    this.#holder = holder;
  }

  /**
   * Check that this browser can vote. Call it before showing a form.
   *
   * @throws {import("./errors.js").DeviceError} `kind` `Unsupported`: ask for another browser.
   */
  async verifyDevice() {
    await verifyDevice();
  }

  /**
   * Load and verify the election, and precompute the table that makes encryption fast.
   *
   * @param {import("./settings.js").OpenArguments} given The election id in hexadecimal, as announced by the bureau, then
   *   options. `{ unpinned: true }` instead of the id accepts any election, even one that the service made up. Calling with no
   *   argument does the same, but is deprecated.
   * @returns {Promise<Opened>}
   * @throws {Refused} Something was altered: do not vote here.
   * @throws {TypeError} The id is undefined, empty or malformed.
   */
  async open(...given) {
    const [expected, signal] = [pinnedId(given), given[1]?.signal];
    const service = this.#service.until(signal);
    await verifyDevice();
    const names = ["seal.json", "manifest.json", "keys.json"];
    const [seal, manifest, keys] = await Promise.all(names.map((name) => service.file(name)));
    const announced = expected === undefined ? undefined : readHex(expected);
    const election = await Election.read({ seal, manifest, keys }, announced);
    await verifyModulus(election.key, election.keys.certificate);
    await this.#amend(service, election);
    election.key.prepare();
    this.#election = election;
    return { id: hex(election.id), manifest: election.manifest, inForce: election.inForce };
  }

  /** Read all amendments. @param {Service} service @param {Election} election */
  async #amend(service, election) {
    const { amendments } = await service.json("election");
    const numbers = Array.from({ length: Math.min(amendments, MOST_AMENDMENTS) }, (_, i) => i + 1);
    await election.amend(await Promise.all(numbers.map((number) => service.file(`record/amendments/${number}.json`))));
  }

  get #opened() {
    if (!this.#election) throw new TypeError("Open the election first.");
    return this.#election;
  }

  /**
   * Encrypt and prove a choice. Nothing about the choice is sent.
   *
   * @param {string} contest
   * @param {import("./questions.js").Choice} choice
   * @param {(done: number, of: number) => void} [progress]
   * @param {CallOptions} [options]
   * @returns {Promise<Prepared>}
   * @throws {Refused} BAL-3: the service names a place that the voter cannot have, or one that differs from the result of
   *   `place` or from a ballot already sent. QST-8: the choice is not lawful.
   */
  async prepare(contest, choice, progress, { signal } = {}) {
    const service = this.#service.until(signal);
    const slot = await this.#slot(service, contest);
    require(isSame(this.#told.get(contest) ?? slot, slot), "BAL-3", MOVED);
    return cancellable(signal, () => encryptBallot(this.#opened, slot, choice, { progress }));
  }

  /**
   * Return the voter's id and weight. Show them before the voter confirms.
   *
   * Spec: WGT-4
   *
   * @param {string} contest
   * @param {CallOptions} [options]
   * @returns {Promise<Place>}
   * @throws {Refused} As for `prepare`.
   */
  async place(contest, { signal } = {}) {
    const service = this.#service.until(signal);
    const slot = await this.#slot(service, contest);
    this.#told.set(contest, slot);
    const sections = sectionsOf(this.#opened, slot);
    return { voter: slot.voter || this.#voter || "", sections, weight: slot.weight, rare: isRare(this.#opened, slot) };
  }

  /**
   * Ask where the voter's ballot is counted, and verify that as far as the election's version allows.
   *
   * @param {Service} service
   * @param {string} contest
   * @returns {Promise<import("./ballot.js").Slot>}
   */
  async #slot(service, contest) {
    const slot = /** @type {import("./ballot.js").Slot} */ (await service.json("slot", { contest }, this.#voter, this.#holder));
    const own = this.#voter === undefined || [undefined, this.#voter].includes(slot.voter);
    require(own, "WGT-4", "The service returned another voter's entry on the roll.");
    if (this.#opened.manifest.version > 1) await verifyPlace(this.#opened, slot);
    const sent = this.#sent.get(contest);
    const same = !sent || (sent.unit === slot.unit && sent.weight === slot.weight);
    require(same || this.#isOfAnother(sent, slot), "BAL-3", MOVED);
    return { ...slot, contest };
  }

  /** Return whether the next voter has taken over a shared page. @param {Prepared} sent @param {import("./ballot.js").Slot} slot */
  #isOfAnother = (sent, slot) => this.#voter === undefined && sent.voter !== "" && sent.voter !== slot.voter;

  /**
   * Send a ballot, with retries, and verify the receipt. The same ballot is counted once, however often it is sent.
   *
   * @param {Prepared} ballot Keep it until there is a receipt.
   * @param {CallOptions} [options]
   * @returns {Promise<Receipt>}
   * @throws {ServiceError} The box does not hold this ballot; `check` BAL-4: somebody sent a copy of it, so prepare another.
   *   Or, if `passing`, the outcome is unknown: send the same ballot again. Or, with `kind` `NoReceipt`, this device found
   *   the ballot in the log of a closed vote.
   * @throws {Refused} The receipt does not match this ballot; or, before anything is sent, ACT or BRD: the log is invalid.
   */
  async cast(ballot, { signal } = {}) {
    const service = this.#service.until(signal);
    await this.#compareAmendments(service);
    this.#sent.set(ballot.contest, ballot);
    let answer;
    try {
      answer = await service.json("ballot", ballot.bytes, this.#voter ?? (ballot.voter || undefined), this.#holder);
    } catch (refused) {
      const told = refused instanceof ServiceError && !refused.passing && refused.check !== "BAL-4";
      if (!told) throw refused;
      // An earlier answer may be lost. NotOpen is said only to those who have not voted, so the log need not be read.
      const { receipt, recorded } =
        refused.kind === "NotOpen" ? { receipt: await this.receipt(ballot, { signal }), recorded: false } : await this.outcome(ballot, { signal });
      if (receipt) return receipt;
      throw recorded ? new ServiceError(410, "NoReceipt", "BOX-6", "The ballot is in the box, but the vote closed before its receipt arrived.") : refused;
    }
    return this.#believe(service, ballot, answer);
  }

  /**
   * Ask for the receipt of a ballot that was sent, whoever is signed in, and check it.
   *
   * @param {Prepared} ballot
   * @param {CallOptions} [options]
   * @returns {Promise<Receipt | undefined>} Undefined if the box does not hold this ballot, or no longer issues receipts because
   *   the vote is closed. `outcome` tells these apart.
   * @throws {ServiceError} There was no answer.
   * @throws {Refused} The receipt does not match this ballot; or ACT or BRD, as for `cast`.
   */
  async receipt(ballot, { signal } = {}) {
    const service = this.#service.until(signal);
    if (!this.#compared) await this.#compareAmendments(service); // the ballot was sent by an earlier page
    try {
      return await this.#believe(service, ballot, await service.json("receipt", ballot.bytes));
    } catch (refused) {
      if (refused instanceof ServiceError && refused.kind === "NotFound") return undefined;
      throw refused;
    }
  }

  /**
   * Find out whether the box holds a ballot that was sent: by its receipt or, once the vote is closed, in the log.
   *
   * @param {Prepared} ballot
   * @param {CallOptions} [options]
   * @returns {Promise<{ recorded: boolean, receipt?: Receipt }>}
   * @throws {CouldNotCheck} There was no answer, or the log of a closed vote cannot be read.
   * @throws {Refused} As for `receipt` and `check`.
   */
  async outcome(ballot, { signal } = {}) {
    const receipt = await this.receipt(ballot, { signal });
    if (receipt) return { recorded: true, receipt };
    const { phase } = await this.#service.until(signal).json("election"); // afterwards: the vote may have closed in between
    if (!WITHOUT_RECEIPTS.includes(phase)) return { recorded: false };
    const { presence } = await this.check(ballot, { signal });
    if (presence === "unread") throw new CouldNotCheck(503, "Unavailable", "WEB-5", "The vote is closed, and its log cannot be read.");
    return { recorded: presence === "found" };
  }

  /**
   * Read the bytes of a ballot that was sent, to ask for its receipt after the page was closed.
   *
   * @param {Uint8Array} bytes
   * @returns {Promise<Prepared>}
   * @throws {Refused} The bytes are not a ballot for this election.
   */
  async restore(bytes) {
    const ballot = await preparedOf(this.#opened, bytes);
    this.#sent.set(ballot.contest, ballot);
    return ballot;
  }

  /**
   * Verify a receipt and return it. It may be newer than the amendments that were read.
   *
   * @param {Service} service
   * @param {Prepared} ballot
   * @param {Record<string, any>} answer
   * @returns {Promise<Receipt>}
   */
  async #believe(service, ballot, answer) {
    const election = this.#opened;
    const receipt = { reference: String(answer.reference), code: String(answer.code) };
    const reference = await verifyReceipt(election, ballot, receipt).catch(async (refused) => {
      const signed = await readReference(election, receipt.reference).catch(() => undefined);
      if (signed?.withdrawn) throw refused; // a withdrawal is permanent
      await this.#amend(service, election);
      return verifyReceipt(election, ballot, receipt);
    });
    this.#sent.delete(ballot.contest);
    this.#told.delete(ballot.contest);
    return { contest: ballot.contest, code: ballot.code, reference: reference.text, publishBy: reference.publishBy };
  }

  /**
   * Compare the amendments with the log, if it is public: a withheld amendment may withdraw a stolen key.
   *
   * @param {Service} service
   */
  async #compareAmendments(service) {
    await patiently(async () => {
      const note = await this.#head(service);
      if (!note || (this.#compared && equal(note, this.#compared))) return;
      await this.#amend(service, this.#opened);
      this.#shown = note;
      const head = await verifyAmendments(this.#opened, note, service.ofLog, this.#seen?.head);
      if (head) this.#seen = { head, note };
      this.#compared = note;
    }, isBeingWritten, service.signal);
  }

  /**
   * Encrypt, send, and check the receipt. If somebody sent a copy first, the choice is re-encrypted once.
   *
   * @param {string} contest
   * @param {import("./questions.js").Choice} choice
   * @param {VoteOptions} [options]
   * @returns {Promise<Receipt>}
   */
  async vote(contest, choice, { progress, copied, signal } = {}) {
    const ballot = await this.prepare(contest, choice, progress, { signal });
    try {
      return await this.cast(ballot, { signal });
    } catch (error) {
      if (!(error instanceof ServiceError && error.check === "BAL-4")) throw error;
      copied?.(ballot.code);
      const again = await this.prepare(contest, choice, progress, { signal });
      require(isSame(ballot, again), "BAL-3", MOVED);
      return this.cast(again, { signal });
    }
  }

  /**
   * Check a reference: who signed it, and whether the ballot is in the log.
   *
   * This device reads the log where it is public. Before that the service is asked, and the verdict says so.
   *
   * @param {string | Prepared} given A reference, or a sent ballot without one (whose absence proves nothing).
   * @param {CallOptions} [options]
   * @returns {Promise<Verdict>}
   * @throws {Refused} REF-1 to REF-3: this election did not issue it. BRD: the log is damaged.
   */
  async check(given, { signal } = {}) {
    const service = this.#service.until(signal);
    return patiently(() => this.#look(service, given), isBeingWritten, signal);
  }

  /** @param {Service} service @param {string | Prepared} given @returns {Promise<Verdict>} */
  async #look(service, given) {
    const election = this.#opened;
    await this.#amend(service, election);
    const named = typeof given === "string" ? await readReference(election, given) : undefined;
    const { contest, leafHash } = named ?? /** @type {Prepared} */ (given);
    const { text = "", publishBy = 0 } = named ?? {};
    const known = { contest, publishBy };
    const late = Date.now() / 1000 > publishBy; // before the log is read, which may still grow
    const note = await this.#head(service);
    const ask = async () => (text ? service.json("reference", { reference: text }) : { presence: "", section: "", index: -1 });
    if (!note) {
      const { presence: told, section } = await ask();
      const presence = PRESENCES.includes(told) ? told : "unread";
      return { ...known, ...(section && typeof section === "string" ? { section } : {}), presence, overdue: late && presence === "pending", by: "service", index: -1 };
    }
    this.#shown = note;
    const seen = this.#seen?.head;
    const proved = await proveBallot(election, leafHash, note, service.ofLog, seen, async () => (await ask()).index);
    const { index, head, closed, dated } = proved ?? (await findBallot(election, leafHash, note, service.ofLog, seen));
    this.#seen = { head, note };
    const missing = index < 0 && named && (closed || (late && dated && (await dated()) > publishBy));
    const presence = index >= 0 ? "found" : !named || named.withdrawn === "stolen" ? "unknown" : missing ? "missing" : "pending";
    return { ...known, presence, overdue: late && presence === "pending", by: "device", index };
  }

  /** Fetch the checkpoint. Retry if it is older than the last one, since a replica may lag. @param {Service} service */
  async #head(service) {
    for (let attempt = 1; ; attempt++) {
      const note = await service.file("record/checkpoint").catch(absent);
      const size = note ? (await readCheckpoint(note, this.#opened.logKey)).size : 0;
      if (!this.#seen || size >= this.#seen.head.size) return note;
      this.#shown = note ?? this.#shown;
      if (attempt === ATTEMPTS) throw new CouldNotCheck(503, "Unavailable", "BRD-15", "The service returned an older log than before.");
      await pause(attempt, service.signal);
    }
  }

  /**
   * Return the published ballots that have a short code. A code is only a label, never evidence.
   *
   * @param {string} typed
   * @param {CallOptions} [options]
   */
  async find(typed, { signal } = {}) {
    const service = this.#service.until(signal);
    const found = await service.json(`code/${readCode(typed)}`);
    if (!Array.isArray(found?.ballots)) throw notUnderstood(200);
    return found;
  }

  /**
   * Return the file that a voter submits if their ballot is missing. It holds no secret.
   *
   * Spec: REF-9
   *
   * @param {Prepared} ballot
   * @param {string} reference
   * @param {CallOptions} [options]
   */
  async dispute(ballot, reference, { signal } = {}) {
    const service = this.#service.until(signal);
    const newest = await service.file("record/checkpoint").catch(() => undefined); // whatever the service does
    throwIfAborted(signal);
    const checkpoints = new Set();
    for (const note of [this.#seen?.note, this.#shown, newest]) {
      const head = note && (await readCheckpoint(note, this.#opened.logKey).catch(() => undefined));
      if (head) checkpoints.add(base64url(note));
    }
    return canonicalBytes({
      type: "evote/dispute",
      version: 1,
      election: base64url(this.#opened.id),
      reference,
      ballot: JSON.parse(readText(ballot.bytes)),
      checkpoints: [...checkpoints],
    });
  }
}

/** Return whether the log may look wrong only because it grew while being read. @param {unknown} error */
const isBeingWritten = (error) => (error instanceof Refused || error instanceof CouldNotCheck) && ["ACT-7", "BRD-14"].includes(error.check);

/**
 * Return whether two ballots, or places, count the same way and belong to the same voter.
 *
 * @param {{ unit: string, weight: number, voter?: string }} one
 * @param {{ unit: string, weight: number, voter?: string }} other
 */
const isSame = (one, other) =>
  one.unit === other.unit && one.weight === other.weight && (one.voter ?? "") === (other.voter ?? "");
