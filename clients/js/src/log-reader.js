// SPDX-License-Identifier: Apache-2.0
// Reads the log through the service, and holds the service to the checkpoints that it has shown before.

import { base64url, equal, readText } from "./bytes.js";
import { throwIfAborted } from "./cancel.js";
import { unconfirmed } from "./closed-box.js";
import { canonicalBytes } from "./documents.js";
import { CouldNotCheck, Refused, ServiceError } from "./errors.js";
import { claimedLeaf, findBallot, proveBallot, readWholeLog, verifyAmendments } from "./log.js";
import { readCheckpoint } from "./notes.js";
import { readReference, shortCode } from "./reference.js";
import { ATTEMPTS, absent, patiently, pause } from "./service.js";

/** @typedef {import("./ballot.js").Prepared} Prepared */
/** @typedef {import("./client.js").Verdict} Verdict */
/** @typedef {import("./election.js").Election} Election */
/** @typedef {import("./service.js").Service} Service */

const MOST_AMENDMENTS = 100;
const PRESENCES = ["found", "pending", "missing", "unknown"];
/** Ballots with one tracking code that are looked up; honest voters' codes hardly ever collide. */
const MOST_MATCHES = 8;

/** Fetch the files of all amendments, unchecked. @param {Service} service */
export async function fetchAmendments(service) {
  const { amendments } = await service.json("election");
  const numbers = Array.from({ length: Math.min(amendments, MOST_AMENDMENTS) }, (_, i) => i + 1);
  return Promise.all(numbers.map((number) => service.file(`record/amendments/${number}.json`)));
}

/** Fetch all amendments, check them, and put them into force. @param {Service} service @param {Election} election */
export async function readAmendments(service, election) {
  await election.amend(await fetchAmendments(service));
}

export class LogReader {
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

  /** @param {() => Election} election Returns the election that is open. */
  constructor(election) {
    this.#election = election;
  }

  get hasCompared() {
    return this.#compared !== undefined;
  }

  /**
   * Compare the amendments with the log, if it is public: a withheld amendment may withdraw a stolen key.
   *
   * @param {Service} service
   */
  async compareAmendments(service) {
    await patiently(async () => {
      const note = await this.#head(service);
      if (!note || (this.#compared && equal(note, this.#compared))) return;
      await readAmendments(service, this.#election());
      this.#shown = note;
      const head = await verifyAmendments(this.#election(), note, service.ofLog, this.#seen?.head);
      if (head) this.#seen = { head, note };
      this.#compared = note;
    }, isBeingWritten, service.signal);
  }

  /** See `Client.check`. @param {Service} service @param {string | Prepared} given */
  check(service, given) {
    return patiently(() => this.#look(service, given), isBeingWritten, service.signal);
  }

  /** @param {Service} service @param {string | Prepared} given @returns {Promise<Verdict>} */
  async #look(service, given) {
    const election = this.#election();
    await readAmendments(service, election);
    const named = typeof given === "string" ? await readReference(election, given) : undefined;
    const { contest, leafHash } = named ?? /** @type {Prepared} */ (given);
    const { text = "", publishBy = 0 } = named ?? {};
    const cancelled = election.inForce.cancelled !== undefined;
    const keyLost = named?.withdrawn === "lost";
    const known = { contest, publishBy, ...(cancelled && { cancelled }), ...(keyLost && { keyLost }) };
    const late = Date.now() / 1000 > publishBy; // before the log is read, which may still grow
    const note = await this.#head(service);
    /** @type {() => Promise<Record<string, any>>} */
    const ask = async () => (text ? service.json("reference", { reference: text }) : {});
    if (!note) {
      const told = await ask();
      const presence = PRESENCES.includes(told.presence) ? told.presence : "unread";
      const waiting = mayBeWaiting(presence) ? waitingIn(told) : "unknown";
      return { ...known, ...sectionIn(told), presence, overdue: late && presence === "pending", by: "service", index: -1, ...unconfirmed(election), waiting };
    }
    const { index, closed, dated, confirmed, closingSigner, closingUnread } = await this.#locate(service, note, leafHash, async () => (await ask()).index);
    const missing = index < 0 && named && (closed || (late && dated && (await dated()) > publishBy));
    const presence = index >= 0 ? "found" : !named || named.withdrawn === "stolen" || (cancelled && !closed) ? "unknown" : missing ? "missing" : "pending";
    const told = mayBeWaiting(presence) && !closed ? await ask().catch(unanswered) : {};
    return { ...known, ...sectionIn(told), presence, overdue: late && presence === "pending", by: "device", index, confirmed, closingSigner, closingUnread, waiting: waitingIn(told) };
  }

  /**
   * Look for a leaf hash in the log, and compare the log with the closing.
   *
   * @param {Service} service
   * @param {Uint8Array} note
   * @param {Uint8Array} leaf
   * @param {() => Promise<number>} place Where the service says it is.
   */
  async #locate(service, note, leaf, place) {
    const [election, seen] = [this.#election(), this.#seen?.head];
    this.#shown = note;
    const found = (await proveBallot(election, leaf, note, service.ofLog, seen, place)) ?? (await findBallot(election, leaf, note, service.ofLog, seen));
    this.#seen = { head: found.head, note };
    return found;
  }

  /**
   * Say of each ballot that the service has found by a tracking code whether this device finds it in the closed box.
   *
   * @param {Service} service
   * @param {string} code
   * @param {Record<string, any>[]} ballots Untrusted.
   */
  confirm(service, code, ballots) {
    const election = this.#election();
    const attempt = async () => {
      await readAmendments(service, election);
      const note = await this.#head(service);
      const head = note && (await readCheckpoint(note, election.logKey));
      const confirmations = ballots.map(() => unconfirmed(election));
      for (const [match, ballot] of ballots.slice(0, MOST_MATCHES).entries()) {
        const index = ballot?.index;
        if (!note || !head || !Number.isInteger(index) || index < 0 || index >= head.size) continue;
        const leaf = await claimedLeaf(head, index, service.ofLog);
        if ((await shortCode(election.id, leaf)) !== code) continue;
        const { confirmed, closingSigner, closingUnread } = await this.#locate(service, note, leaf, async () => index);
        confirmations[match] = { confirmed, closingSigner, closingUnread };
      }
      return confirmations;
    };
    return patiently(attempt, isBeingWritten, service.signal);
  }

  /** See `Client.findInLog`. @param {Service} service @param {string[]} codes In their printed form. */
  findInLog(service, codes) {
    const election = this.#election();
    const attempt = async () => {
      const note = await this.#head(service);
      if (!note) return undefined;
      this.#shown = note;
      const { head, leaves } = await readWholeLog(election, note, service.ofLog, this.#seen?.head);
      this.#seen = { head, note };
      const logged = new Set();
      for (const leaf of leaves) logged.add(await shortCode(election.id, leaf));
      return codes.filter((code) => logged.has(code));
    };
    return patiently(attempt, isBeingWritten, service.signal);
  }

  /** Fetch the checkpoint. Retry if it is older than the last one, since a replica may lag. @param {Service} service */
  async #head(service) {
    for (let attempt = 1; ; attempt++) {
      const note = await service.file("record/checkpoint").catch(absent);
      const size = note ? (await readCheckpoint(note, this.#election().logKey)).size : 0;
      if (!this.#seen || size >= this.#seen.head.size) return note;
      this.#shown = note ?? this.#shown;
      if (attempt === ATTEMPTS) throw new CouldNotCheck(503, "Unavailable", "BRD-15", "The service returned an older log than before.");
      await pause(attempt, service.signal);
    }
  }

  /** See `Client.dispute`. @param {Service} service @param {Prepared} ballot @param {string} reference */
  async dispute(service, ballot, reference) {
    const newest = await service.file("record/checkpoint").catch(() => undefined); // whatever the service does
    throwIfAborted(service.signal);
    const checkpoints = new Set();
    for (const note of [this.#seen?.note, this.#shown, newest]) {
      const head = note && (await readCheckpoint(note, this.#election().logKey).catch(() => undefined));
      if (head) checkpoints.add(base64url(note));
    }
    return canonicalBytes({
      type: "evote/dispute",
      version: 1,
      election: base64url(this.#election().id),
      reference,
      ballot: JSON.parse(readText(ballot.bytes)),
      checkpoints: [...checkpoints],
    });
  }
}

/** @param {string} presence */
const mayBeWaiting = (presence) => presence === "pending" || presence === "unknown";

/**
 * Return what the service says of a ballot that was not published when the log was read.
 *
 * @param {Record<string, any>} told
 * @returns {Verdict["waiting"]}
 */
const waitingIn = ({ presence, waiting }) => (presence === "found" ? "found" : ["found", "absent"].includes(waiting) ? waiting : "unknown");

/** @param {Record<string, any>} told */
const sectionIn = ({ section }) => (section && typeof section === "string" ? { section } : {});

/** The verdict on the log stands without the service's word. @param {unknown} error @returns {Record<string, any>} */
function unanswered(error) {
  if (error instanceof ServiceError) return {};
  throw error;
}

/** Return whether the log may look wrong only because it grew while being read. @param {unknown} error */
const isBeingWritten = (error) => (error instanceof Refused || error instanceof CouldNotCheck) && ["ACT-7", "BRD-14"].includes(error.check);
