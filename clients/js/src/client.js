// SPDX-License-Identifier: Apache-2.0
// A voter's device against the web API of a voting service (WEB): it relies on nothing that the service says.

import { encryptBallot, preparedOf, sectionsOf } from "./ballot.js";
import { base64url, equal, hex, readHex, readText } from "./bytes.js";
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

const MOST_AMENDMENTS = 100;
const PRESENCES = ["found", "pending", "missing", "unknown"];
const MOVED = "The service names another place for this vote than before.";

/**
 * @typedef {object} Receipt
 * @property {string} contest
 * @property {string} reference Compact form.
 * @property {string} code
 * @property {number} publishBy POSIX seconds: when the ballot is in the log at the latest.
 */

/**
 * What is known of a reference that this election has signed.
 *
 * @typedef {object} Verdict
 * @property {"found" | "pending" | "missing" | "unknown" | "unread"} presence Of the ballot; `unread` says nothing.
 * @property {boolean} overdue Pending, and late by this device's clock alone: it could not be checked.
 * @property {"device" | "service"} by Who looked into the log.
 * @property {string} contest
 * @property {number} publishBy
 * @property {number} index Place in the log, or -1.
 */

/** @typedef {import("./ballot.js").Prepared} Prepared */

/**
 * An election that was checked.
 *
 * @typedef {object} Opened
 * @property {string} id In hexadecimal.
 * @property {import("./kinds.js").Manifest} manifest
 * @property {import("./election.js").InForce} inForce
 */

/**
 * In whose name a ballot is cast, and how it counts.
 *
 * @typedef {object} Place
 * @property {string} voter Id.
 * @property {string[]} sections As of a prepared ballot.
 * @property {number} weight
 * @property {boolean} rare Few voters have this weight: the result may reveal the vote.
 */

export class Client {
  #service;
  #voter;
  /** @type {Election | undefined} */
  #election;
  /**
   * The log as this device last found it right.
   *
   * @type {{ head: import("./notes.js").Checkpoint, note: Uint8Array } | undefined}
   */
  #seen;
  /** The last head that it was shown, right or not. @type {Uint8Array | undefined} */
  #shown;
  /** The head up to which the amendments were compared with the log. @type {Uint8Array | undefined} */
  #compared;
  /** Ballots that were sent and have no receipt yet, by contest. @type {Map<string, Prepared>} */
  #sent = new Map();
  /** What the voter was told of their place, by contest. @type {Map<string, import("./ballot.js").Slot>} */
  #told = new Map();

  /**
   * @param {string} api Address of the API, with `/v1`.
   * @param {typeof fetch} [request]
   * @param {object} [options]
   * @param {string} [options.voter] Id of the voter for whom the page was made. If somebody else signs in meanwhile, nothing
   *   is cast for them: `ServiceError`, `kind` `AnotherVoter`.
   */
  constructor(api, request = (...given) => fetch(...given), { voter } = {}) {
    this.#service = new Service(api, request);
    this.#voter = voter;
  }

  /**
   * Check that this browser has all that voting needs: call it before you show a form.
   *
   * @throws {import("./errors.js").DeviceError} `kind` `Unsupported`: ask for another browser.
   */
  async verifyDevice() {
    await verifyDevice();
  }

  /**
   * Read the election and check it; the table for encryption is made, so that voting is fast later.
   *
   * @param {string} [expected] Election id in hexadecimal, as the bureau announced it. Without it the service can show an
   *   election of its own making.
   * @returns {Promise<Opened>}
   * @throws {Refused} Something was altered: do not vote here.
   */
  async open(expected) {
    await verifyDevice();
    const names = ["seal.json", "manifest.json", "keys.json"];
    const [seal, manifest, keys] = await Promise.all(names.map((name) => this.#service.file(name)));
    const announced = expected === undefined ? undefined : readHex(expected);
    const election = await Election.read({ seal, manifest, keys }, announced);
    await verifyModulus(election.key, election.keys.certificate);
    await this.#amend(election);
    election.key.prepare();
    this.#election = election;
    return { id: hex(election.id), manifest: election.manifest, inForce: election.inForce };
  }

  /** Read all amendments. @param {Election} election */
  async #amend(election) {
    const { amendments } = await this.#service.json("election");
    const numbers = Array.from({ length: Math.min(amendments, MOST_AMENDMENTS) }, (_, i) => i + 1);
    await election.amend(await Promise.all(numbers.map((number) => this.#service.file(`record/amendments/${number}.json`))));
  }

  get #opened() {
    if (!this.#election) throw new TypeError("Open the election first.");
    return this.#election;
  }

  /**
   * Encrypt and prove a choice. Nothing of it is sent.
   *
   * @param {string} contest
   * @param {string} choice Id of a list, or `blank`.
   * @param {(done: number, of: number) => void} [progress]
   * @returns {Promise<Prepared>}
   * @throws {Refused} BAL-3: the service names a place that the voter cannot have, or another one than `place` told, or than for
   *   a ballot that was sent.
   */
  async prepare(contest, choice, progress) {
    const slot = await this.#slot(contest);
    require(isSame(this.#told.get(contest) ?? slot, slot), "BAL-3", MOVED);
    return encryptBallot(this.#opened, slot, choice, { progress });
  }

  /**
   * Return in whose name, and with which weight, the voter votes: show it before they confirm.
   *
   * Spec: WGT-4
   *
   * @param {string} contest
   * @returns {Promise<Place>}
   * @throws {Refused} As of `prepare`.
   */
  async place(contest) {
    const slot = await this.#slot(contest);
    this.#told.set(contest, slot);
    const sections = sectionsOf(this.#opened, slot);
    return { voter: slot.voter || this.#voter || "", sections, weight: slot.weight, rare: isRare(this.#opened, slot) };
  }

  /**
   * Ask where the voter's ballot is counted, and check it as far as the election lets a device do so.
   *
   * @param {string} contest
   * @returns {Promise<import("./ballot.js").Slot>}
   */
  async #slot(contest) {
    const slot = /** @type {import("./ballot.js").Slot} */ (await this.#service.json("slot", { contest }, this.#voter));
    const own = this.#voter === undefined || [undefined, this.#voter].includes(slot.voter);
    require(own, "WGT-4", "The service names the place of another voter.");
    if (this.#opened.manifest.version > 1) await verifyPlace(this.#opened, slot);
    const sent = this.#sent.get(contest);
    const same = !sent || (sent.unit === slot.unit && sent.weight === slot.weight);
    require(same || this.#isOfAnother(sent, slot), "BAL-3", MOVED);
    return { ...slot, contest };
  }

  /** Tell whether a page is used by one voter after the other. @param {Prepared} sent @param {import("./ballot.js").Slot} slot */
  #isOfAnother = (sent, slot) => this.#voter === undefined && sent.voter !== "" && sent.voter !== slot.voter;

  /**
   * Send a ballot, as often as it takes, and check the receipt. The same ballot is counted once, however often it is sent.
   *
   * @param {Prepared} ballot Keep it until there is a receipt.
   * @returns {Promise<Receipt>}
   * @throws {ServiceError} The box does not hold this ballot; `check` BAL-4: somebody sent a copy of it, so prepare another.
   *   Or there was no answer: send the same ballot again.
   * @throws {Refused} The receipt is not that of this ballot; or, before anything is sent, ACT or BRD: the log is not as it must be.
   */
  async cast(ballot) {
    await this.#compareAmendments();
    this.#sent.set(ballot.contest, ballot);
    let answer;
    try {
      answer = await this.#service.json("ballot", ballot.bytes, this.#voter ?? (ballot.voter || undefined));
    } catch (refused) {
      const told = refused instanceof ServiceError && !refused.passing && refused.check !== "BAL-4";
      const receipt = told ? await this.receipt(ballot) : undefined; // an earlier answer may be lost
      if (receipt) return receipt;
      throw refused;
    }
    return this.#believe(ballot, answer);
  }

  /**
   * Ask for the receipt of a ballot that was sent, whoever is signed in, and check it.
   *
   * @param {Prepared} ballot
   * @returns {Promise<Receipt | undefined>} Nothing if the box does not hold this ballot, or gives no receipts any more because
   *   the vote is closed: then `check` it.
   * @throws {ServiceError} There was no answer.
   * @throws {Refused} The receipt is not that of this ballot; or ACT or BRD, as of `cast`.
   */
  async receipt(ballot) {
    if (!this.#compared) await this.#compareAmendments(); // the ballot was sent by an earlier page
    try {
      return await this.#believe(ballot, await this.#service.json("receipt", ballot.bytes));
    } catch (refused) {
      if (refused instanceof ServiceError && refused.kind === "NotFound") return undefined;
      throw refused;
    }
  }

  /**
   * Read the bytes of a ballot that was sent, to ask for its receipt after the page was closed.
   *
   * @param {Uint8Array} bytes
   * @returns {Promise<Prepared>}
   * @throws {Refused} It is none of this election.
   */
  async restore(bytes) {
    const ballot = await preparedOf(this.#opened, bytes);
    this.#sent.set(ballot.contest, ballot);
    return ballot;
  }

  /**
   * Return a receipt once it is checked. It may be newer than the amendments that were read.
   *
   * @param {Prepared} ballot
   * @param {Record<string, any>} answer
   * @returns {Promise<Receipt>}
   */
  async #believe(ballot, answer) {
    const election = this.#opened;
    const receipt = { reference: String(answer.reference), code: String(answer.code) };
    const reference = await verifyReceipt(election, ballot, receipt).catch(async (refused) => {
      const signed = await readReference(election, receipt.reference).catch(() => undefined);
      if (signed?.withdrawn) throw refused; // for good
      await this.#amend(election);
      return verifyReceipt(election, ballot, receipt);
    });
    this.#sent.delete(ballot.contest);
    this.#told.delete(ballot.contest);
    return { contest: ballot.contest, code: ballot.code, reference: reference.text, publishBy: reference.publishBy };
  }

  /** Compare the amendments with the log, where everybody may read it: one that is kept back may withdraw a stolen key. */
  async #compareAmendments() {
    await patiently(async () => {
      const note = await this.#head();
      if (!note || (this.#compared && equal(note, this.#compared))) return;
      await this.#amend(this.#opened);
      this.#shown = note;
      const head = await verifyAmendments(this.#opened, note, this.#service.ofLog, this.#seen?.head);
      if (head) this.#seen = { head, note };
      this.#compared = note;
    }, isBeingWritten);
  }

  /**
   * Encrypt, send, and check the receipt. If somebody sent a copy first, the choice is encrypted afresh, once.
   *
   * @param {string} contest
   * @param {string} choice
   * @param {object} [events]
   * @param {(done: number, of: number) => void} [events.progress]
   * @param {(code: string) => void} [events.copied] Told the short code of the ballot that was copied.
   * @returns {Promise<Receipt>}
   */
  async vote(contest, choice, { progress, copied } = {}) {
    const ballot = await this.prepare(contest, choice, progress);
    try {
      return await this.cast(ballot);
    } catch (error) {
      if (!(error instanceof ServiceError && error.check === "BAL-4")) throw error;
      copied?.(ballot.code);
      const again = await this.prepare(contest, choice, progress);
      require(isSame(ballot, again), "BAL-3", MOVED);
      return this.cast(again);
    }
  }

  /**
   * Check a reference: who signed it, and whether the ballot is in the log.
   *
   * This device reads the log where it is public. Before that the service is asked, and the verdict says so.
   *
   * @param {string | Prepared} given A reference; or a ballot that was sent and has none: if it is not found, nothing is known of it.
   * @returns {Promise<Verdict>}
   * @throws {Refused} REF-1 to REF-3: this election did not issue it. BRD: the log is damaged.
   */
  async check(given) {
    return patiently(() => this.#look(given), isBeingWritten);
  }

  /** @param {string | Prepared} given @returns {Promise<Verdict>} */
  async #look(given) {
    const election = this.#opened;
    await this.#amend(election);
    const named = typeof given === "string" ? await readReference(election, given) : undefined;
    const { contest, leafHash } = named ?? /** @type {Prepared} */ (given);
    const { text = "", publishBy = 0 } = named ?? {};
    const known = { contest, publishBy };
    const late = Date.now() / 1000 > publishBy; // before the log is read, which may still grow
    const note = await this.#head();
    const ask = async () => (text ? this.#service.json("reference", { reference: text }) : { presence: "", index: -1 });
    if (!note) {
      const told = (await ask()).presence;
      const presence = PRESENCES.includes(told) ? told : "unread";
      return { ...known, presence, overdue: late && presence === "pending", by: "service", index: -1 };
    }
    this.#shown = note;
    const seen = this.#seen?.head;
    const proved = await proveBallot(election, leafHash, note, this.#service.ofLog, seen, async () => (await ask()).index);
    const { index, head, closed, dated } = proved ?? (await findBallot(election, leafHash, note, this.#service.ofLog, seen));
    this.#seen = { head, note };
    const missing = index < 0 && named && (closed || (late && dated && (await dated()) > publishBy));
    const presence = index >= 0 ? "found" : !named || named.withdrawn === "stolen" ? "unknown" : missing ? "missing" : "pending";
    return { ...known, presence, overdue: late && presence === "pending", by: "device", index };
  }

  /** Read the head of the log; again if it is older than the one seen, for one of several servers may lag behind. */
  async #head() {
    for (let attempt = 1; ; attempt++) {
      const note = await this.#service.file("record/checkpoint").catch(absent);
      const size = note ? (await readCheckpoint(note, this.#opened.logKey)).size : 0;
      if (!this.#seen || size >= this.#seen.head.size) return note;
      this.#shown = note ?? this.#shown;
      if (attempt === ATTEMPTS) throw new CouldNotCheck(503, "Unavailable", "BRD-15", "Less of the log is served than before.");
      await pause(attempt);
    }
  }

  /**
   * Return the published ballots with a short code: a label, never evidence.
   *
   * @param {string} typed
   */
  async find(typed) {
    return this.#service.json(`code/${readCode(typed)}`);
  }

  /**
   * Return the file that a voter hands over whose ballot is missing. It holds no secret.
   *
   * Spec: REF-9
   *
   * @param {Prepared} ballot
   * @param {string} reference
   */
  async dispute(ballot, reference) {
    const newest = await this.#service.file("record/checkpoint").catch(() => undefined); // whatever the service does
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

/** Tell whether a log seems wrong only because it grew while it was read, perhaps. @param {unknown} error */
const isBeingWritten = (error) => (error instanceof Refused || error instanceof CouldNotCheck) && ["ACT-7", "BRD-14"].includes(error.check);

/**
 * Tell whether two ballots, or places, count the same way and are of one voter.
 *
 * @param {{ unit: string, weight: number, voter?: string }} one
 * @param {{ unit: string, weight: number, voter?: string }} other
 */
const isSame = (one, other) =>
  one.unit === other.unit && one.weight === other.weight && (one.voter ?? "") === (other.voter ?? "");
