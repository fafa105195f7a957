// SPDX-License-Identifier: Apache-2.0
// The voter's side of the web API (WEB). It verifies the service's responses instead of trusting them.

import { notUnderstood } from "./answers.js";
import { withoutLabel } from "./audit-codes.js";
import { preparedOf, sectionsOf } from "./ballot.js";
import { hex, readHex } from "./bytes.js";
import { cancellable } from "./cancel.js";
import { deriveCredential, readVotingCode, signMark, verifyOwnPlace } from "./credential.js";
import { verifyDevice } from "./device.js";
import { readUncertified } from "./election.js";
import { CouldNotCheck, ServiceError, require } from "./errors.js";
import { LogReader, fetchAmendments, readAmendments } from "./log-reader.js";
import { isRare, verifyPlace } from "./place.js";
import { readCode, readReference, verifyReceipt } from "./reference.js";
import { SentBallots, choiceText } from "./sent.js";
import { Service } from "./service.js";
import { pinnedId, verifySettings } from "./settings.js";
import { UnsentBallots } from "./unsent.js";

const WITHOUT_RECEIPTS = ["closed", "tallied"];
const MOVED = "The service changed the voter, counting unit or weight of this vote.";
/** Milliseconds for which `prepare` uses the answer to `place`. Later it asks again: the session or the vote may have changed. */
const PLACE_LIFETIME = 10_000;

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
 * @property {"found" | "pending" | "missing" | "unknown" | "unread"} presence `found`: in the log. `pending`: due by
 *   `publishBy`. `missing`: provably absent. `unknown`: absent, but there is no reference or its signing key was stolen.
 *   `unread`: the log could not be read.
 * @property {boolean} overdue Pending, but late according to this device's clock, which proves nothing.
 * @property {boolean} confirmed This device found the ballot in the box that the closing fixes, and that the election's
 *   witnesses, if it has any, have cosigned.
 * @property {import("./closed-box.js").ClosingSigner} closingSigner Who signed the closing, or is to sign it.
 * @property {boolean} closingUnread Found, but whether it is in the closed box could not be checked: the request for the
 *   closing failed, or the log is closed and the closing is absent. Warn the voter.
 * @property {"found" | "absent" | "unknown"} waiting Whether the service says that it holds a ballot that is not published yet.
 * @property {"device" | "service"} by Who read the log.
 * @property {string} contest
 * @property {number} publishBy
 * @property {number} index Position in the log, or -1.
 * @property {true} [cancelled] A signed cancellation is in force: there is no result, and no further ballot is published.
 * @property {true} [keyLost] The key that signed was replaced as lost, as it is after a restore from a backup (BAK-28).
 * @property {string} [section] Where the ballot is counted, in the service's words; only if it was asked, and names one.
 */

/**
 * A published ballot that has a given short code. Only `confirmed`, `closingSigner` and `closingUnread` are this device's own
 * findings; the rest is the service's word.
 *
 * @typedef {object} FoundBallot
 * @property {string} contest
 * @property {string} unit The counting unit.
 * @property {string} college
 * @property {string} section
 * @property {number} index Position in the log, or -1 while the log is not public.
 * @property {boolean} confirmed As in a `Verdict`; false before `open`.
 * @property {import("./closed-box.js").ClosingSigner} [closingSigner] As in a `Verdict`; absent before `open`.
 * @property {boolean} [closingUnread] As in a `Verdict`; absent before `open`.
 */

/**
 * The result of looking for a short code.
 *
 * @typedef {object} Found
 * @property {string} code In its printed form.
 * @property {FoundBallot[]} ballots Empty if the service names none.
 */

/** @typedef {import("./ballot.js").Prepared} Prepared */
/** @typedef {import("./cancel.js").CallOptions} CallOptions */
/** @typedef {import("./ballot.js").Slot} Slot */
/** @typedef {import("./credential.js").Credential} Credential */
/** @typedef {import("./election.js").Election} Election */
/** @typedef {import("./sent.js").SentBallot} SentBallot */
/** @typedef {import("./errors.js").Refused} Refused */

/**
 * @typedef {object} VoteOptions
 * @property {(done: number, of: number) => void} [progress] Called as encryption advances.
 * @property {(code: string) => void} [copied] Called with the short code of a ballot that the service refused as a copy.
 *   Tell the voter to give it to the committee, and `find` it after the closing: the service may have kept that ballot.
 * @property {AbortSignal} [signal] Cancels the call. A ballot that is already on its way may still be counted.
 * @property {(undo: () => void) => void} [onStart] Internal: a `BackgroundClient` calls `undo` if it has discarded the result.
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

/**
 * A ballot that is the signed-in person's to cast. This is the service's word: only a receipt shows that a ballot arrived.
 *
 * @typedef {object} VoterContest
 * @property {string} contest
 * @property {"not voted" | "in progress" | "voted"} state
 * @property {boolean} open Whether it can be cast now.
 * @property {string} voter Id of the elector whose ballot it is.
 * @property {string} name That elector's name.
 * @property {string} [holder] For a ballot by proxy, the signed-in person's id. Cast it with a client that has this `voter` and `holder`.
 */

/** Casts and checks ballots on the calling thread. In a page, prefer `BackgroundClient`. */
export class Client {
  #service;
  #voter;
  #holder;
  #hasHeaders;
  #helpers;
  /** @type {Election | undefined} */
  #election;
  #log = new LogReader(() => this.#opened);
  #unsent = new UnsentBallots();
  /** The voter's key, and the places checked with it, by contest. @type {{ credential: Credential, slots: Map<string, Slot> } | undefined} */
  #signer;
  #sent = new SentBallots();
  /** The place shown to the voter, by contest. @type {Map<string, Slot>} */
  #told = new Map();
  /** The last answer to `place`, until `prepare` takes it. @type {{ slot: Slot, expires: number } | undefined} */
  #recent;

  /**
   * @param {string} api URL of the web API, including `/v1`.
   * @param {typeof fetch} [request]
   * @param {import("./settings.js").ClientOptions} [options]
   * @param {import("./powers.js").Helpers} [helpers] Internal: the further workers of a `BackgroundClient`.
   */
  constructor(api, request = (...given) => fetch(...given), options = {}, helpers) {
    verifySettings(api, options);
    const { voter, holder, timeout, headers } = options;
    if (typeof request !== "function") throw new TypeError("The second argument must be a fetch function. Options come third.");
    this.#service = new Service(api, (...given) => request(...given), timeout, headers); // browsers reject fetch called as a method
    this.#voter = voter;
    this.#holder = holder;
    this.#hasHeaders = headers !== undefined;
    this.#helpers = helpers;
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
   * Load and verify the election, and precompute the table that makes encryption fast. The key's certificate is left to
   * `Election.read`, since it protects the count and not the voter.
   *
   * @param {import("./settings.js").ExpectedElection} announced The election id in hexadecimal, as announced by the committee.
   *   `{ unpinned: true }` instead accepts any election, even one that the service made up.
   * @param {CallOptions} [options]
   * @returns {Promise<Opened>}
   * @throws {Refused} Something was altered: do not vote here.
   * @throws {ServiceError} `NotSignedIn` or `AnotherVoter`: the service refuses the option `headers`.
   * @throws {TypeError} The id is missing or malformed.
   */
  async open(announced, { signal } = {}) {
    const expected = pinnedId(announced);
    const service = this.#service.until(signal);
    await verifyDevice();
    const names = ["seal.json", "manifest.json", "keys.json"];
    const files = Promise.all(names.map((name) => service.file(name)));
    const amendments = fetchAmendments(service);
    amendments.catch(() => {}); // awaited below, so that a failed request does not hide an altered election
    const [seal, manifest, keys] = await files;
    const election = await readUncertified({ seal, manifest, keys }, expected === undefined ? undefined : readHex(expected));
    await election.amend(await amendments);
    if (this.#hasHeaders) await this.#verifySignIn(service);
    election.key.prepare();
    this.#election = election;
    this.#recent = undefined; // it was verified against the election that was open before
    return { id: hex(election.id), manifest: election.manifest, inForce: election.inForce };
  }

  /** Find a refused token before the voter chooses. Somebody who is not on the roll may still check a receipt. @param {Service} service */
  async #verifySignIn(service) {
    const { phase } = await service.json("election");
    if ([...WITHOUT_RECEIPTS, "cancelled"].includes(phase)) return; // nobody can choose, and the roll may be erased
    try {
      await service.json("voter", undefined, this.#voter, this.#holder);
    } catch (refused) {
      if (!(refused instanceof ServiceError && refused.kind === "NotEligible")) throw refused;
    }
  }

  /**
   * List the signed-in person's ballots in a vote of `Elections`: their own, except those given away, and then those that they
   * hold by proxy. It needs no `open`.
   *
   * @param {CallOptions} [options]
   * @returns {Promise<VoterContest[]>}
   * @throws {ServiceError} `NotSignedIn`, `AnotherVoter`, or `NotEligible`: they are not on the roll.
   */
  async contests({ signal } = {}) {
    const { ballots } = await this.#service.until(signal).json("voter/ballots", undefined, this.#voter, this.#holder);
    if (!Array.isArray(ballots)) throw notUnderstood(200);
    return ballots;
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
   * @param {CallOptions & { label?: string }} [options] `label`: the full name of the person whose vote this is, which an audit
   *   shows. Without it, an audit cannot tell that the ballot is theirs alone. It is not sent.
   * @returns {Promise<Prepared>}
   * @throws {Refused} BAL-3: the service names a place that the voter cannot have, or one that differs from the result of
   *   `place` or from a ballot already sent. QST-8: the choice is not lawful.
   */
  async prepare(contest, choice, progress, { signal, label = "" } = {}) {
    if (typeof label !== "string") throw new TypeError("The label must be a string.");
    const service = this.#service.until(signal);
    const slot = this.#takeRecentSlot(contest) ?? (await this.#slot(service, contest));
    require(isSame(this.#told.get(contest) ?? slot, slot), "BAL-3", MOVED);
    return cancellable(signal, () => this.#unsent.prepare(this.#opened, slot, choice, { progress, signal, helpers: this.#helpers }, label));
  }

  /**
   * Return a ballot's opening code, which reveals the choice. Nothing is sent, and this client will never send that ballot.
   *
   * @param {Prepared} ballot
   * @returns {Promise<string>}
   * @throws {Refused} CHK-3: the ballot was sent, restored or audited, or comes from another client.
   */
  async audit(ballot) {
    return this.#unsent.open(ballot.bytes);
  }

  /**
   * Return an opening code for the same ballot that names nobody, and that checkers of every release read.
   *
   * @param {string} opening From `audit`.
   * @returns {Promise<string>}
   */
  async withoutLabel(opening) {
    return withoutLabel(this.#opened, opening);
  }

  /**
   * Derive the voter's key from their voting code, check it against their place, and keep it in memory. Nothing is signed yet.
   *
   * @param {string} contest Any of the voter's: the key then serves for all.
   * @param {string} code As typed. A proxy holder types their own.
   * @param {CallOptions & { extractable?: boolean }} [options] With `extractable`, the credential's `secret` is 32 bytes, which
   *   a site of several pages can encrypt for the next one.
   * @returns {Promise<Credential>} For `useCredential`.
   * @throws {Refused} ELG-1: mistyped. ELG-6: somebody else's, or replaced. WGT-4, ELG-9: do not vote here.
   */
  async useCode(contest, code, { signal, extractable } = {}) {
    const symbols = await readVotingCode(code);
    return this.#use(contest, (issuer, voter) => deriveCredential(symbols, issuer, voter, extractable), signal);
  }

  /**
   * Like `useCode`, with what it returned to another client of this tab.
   *
   * @param {string} contest
   * @param {Credential} credential
   * @param {CallOptions} [options]
   */
  async useCredential(contest, credential, { signal } = {}) {
    if (!credential?.publicKey || !credential.secret) throw new TypeError("Pass the credential that useCode returned.");
    return this.#use(contest, async () => credential, signal);
  }

  /** @param {string} contest @param {(issuer: string, voter: string) => Promise<Credential>} obtain @param {AbortSignal} [signal] */
  async #use(contest, obtain, signal) {
    const { issuer } = this.#opened.manifest;
    if (!issuer) throw new TypeError("This election has no voting codes.");
    const slot = await this.#slot(this.#service.until(signal), contest);
    const credential = await cancellable(signal, () => obtain(issuer, this.#holder ?? String(slot.voter)));
    await verifyOwnPlace(this.#opened, slot, credential, this.#holder);
    this.#signer = { credential, slots: new Map([[contest, slot]]) };
    return credential;
  }

  /** Sign that the voter votes at a ballot's place, if there is a key. @param {Service} service @param {Prepared} ballot */
  async #sign(service, ballot) {
    if (!this.#signer) return undefined;
    const { credential, slots } = this.#signer;
    const fits = (/** @type {Slot} */ slot) => isSame({ ...ballot, voter: ballot.voter || slot.voter }, slot);
    const known = slots.get(ballot.contest);
    const slot = known && fits(known) ? known : await this.#slot(service, ballot.contest);
    require(fits(slot), "BAL-3", MOVED);
    const mark = await signMark(this.#opened, slot, credential, this.#holder);
    slots.set(ballot.contest, slot);
    return mark;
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
    this.#recent = undefined;
    const slot = await this.#slot(service, contest);
    this.#told.set(contest, slot);
    // If the page does not name its voter, only another request shows that somebody else has signed in.
    if (this.#voter !== undefined) this.#recent = { slot, expires: Date.now() + PLACE_LIFETIME };
    const sections = sectionsOf(this.#opened, slot);
    return { voter: slot.voter || this.#voter || "", sections, weight: slot.weight, rare: isRare(this.#opened, slot) };
  }

  /**
   * Ask where the voter's ballot is counted, and verify that as far as the election's version allows.
   *
   * @param {Service} service
   * @param {string} contest
   * @returns {Promise<Slot>}
   */
  async #slot(service, contest) {
    const slot = /** @type {Slot} */ (await service.json("slot", { contest }, this.#voter, this.#holder));
    const own = this.#voter === undefined || [undefined, this.#voter].includes(slot.voter);
    require(own, "WGT-4", "The service returned another voter's entry on the roll.");
    require([undefined, contest].includes(slot.contest), "WGT-4", "The service returned an entry of another contest.");
    if (this.#opened.manifest.version > 1) await verifyPlace(this.#opened, slot);
    this.#verifySameAsSent(contest, slot);
    return { ...slot, contest };
  }

  /** Return the slot that `place` has just verified, if any, and only once. @param {string} contest */
  #takeRecentSlot(contest) {
    const recent = this.#recent;
    this.#recent = undefined;
    if (recent?.slot.contest !== contest || Date.now() > recent.expires) return undefined;
    this.#verifySameAsSent(contest, recent.slot); // a ballot may have been restored since
    return recent.slot;
  }

  /** Check that a slot counts as the voter's ballot that has no receipt yet. @param {string} contest @param {Slot} slot */
  #verifySameAsSent(contest, slot) {
    const sent = this.#sent.of(contest).at(-1)?.ballot;
    const same = !sent || (sent.unit === slot.unit && sent.weight === slot.weight);
    require(same || this.#isOfAnother(sent, slot), "BAL-3", MOVED);
  }

  /** Return whether the next voter has taken over a shared page. @param {Prepared} sent @param {Slot} slot */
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
   * @throws {Refused} The receipt does not match this ballot; or, before anything is sent, ACT or BRD: the log is invalid;
   *   CHK-3: the ballot was audited; ELG-7: call `useCode` first; or as `useCode`.
   */
  async cast(ballot, { signal } = {}) {
    const service = this.#service.until(signal);
    require(this.#signer || !this.#opened.manifest.issuer, "ELG-7", "This election needs a voting code: call useCode first.");
    this.#unsent.release(ballot.bytes);
    await this.#log.compareAmendments(service);
    /** @type {SentBallot | undefined} */
    let sent;
    let answer;
    try {
      const mark = await this.#sign(service, ballot);
      sent = this.#sent.add(ballot);
      answer = await service.json("ballot", ballot.bytes, this.#voter ?? (ballot.voter || undefined), this.#holder, mark);
    } catch (refused) {
      if (sent && isCopied(refused)) sent.isCopied = true;
      if (!isFinal(refused) || isCopied(refused)) throw refused;
      // An earlier answer may be lost. NotOpen is said only to those who have not voted, so the log need not be read.
      const { receipt, recorded } =
        refused.kind === "NotOpen" ? { receipt: await this.receipt(ballot, { signal }), recorded: false } : await this.outcome(ballot, { signal });
      if (receipt) return receipt;
      throw recorded ? noReceipt() : refused;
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
    this.#unsent.release(ballot.bytes); // the request holds the whole ballot
    if (!this.#log.hasCompared) await this.#log.compareAmendments(service); // the ballot was sent by an earlier page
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
    this.#unsent.release(bytes);
    const ballot = await preparedOf(this.#opened, bytes);
    this.#sent.add(ballot);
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
      await readAmendments(service, election);
      return verifyReceipt(election, ballot, receipt);
    });
    this.#sent.forget(ballot);
    this.#told.delete(ballot.contest);
    return { contest: ballot.contest, code: ballot.code, reference: reference.text, publishBy: reference.publishBy };
  }

  /**
   * Encrypt, send, and check the receipt. If somebody sent a copy first, the choice is re-encrypted once.
   *
   * After a failure, call it again. If the box holds a ballot that this client has sent for the voter, and whose receipt
   * was lost, the result is that ballot's.
   *
   * @param {string} contest
   * @param {import("./questions.js").Choice} choice
   * @param {VoteOptions} [options]
   * @returns {Promise<Receipt>}
   * @throws {ServiceError} As for `cast`. `AlreadyVoted` with a `receipt`: that earlier ballot counts, and it has another
   *   choice, or was not made by `vote`.
   */
  async vote(contest, choice, options = {}) {
    const wanted = this.#election && choiceText(this.#election, contest, choice);
    const sent = this.#sent.of(contest);
    options.onStart?.(() => this.#sent.remember(contest, sent));
    const earlier = wanted && (await this.#earlierReceipt(sent, wanted, false, options));
    if (earlier) return earlier;
    try {
      return await this.#voteAnew(contest, choice, wanted, options);
    } catch (refused) {
      if (!wanted || !isFinal(refused) || refused.kind === "NoReceipt") throw refused;
      // An earlier ballot may have arrived only now.
      const late = await this.#earlierReceipt(sent, wanted, refused.kind === "AlreadyVoted", options);
      if (late) return late;
      throw refused;
    }
  }

  /**
   * @param {string} contest
   * @param {import("./questions.js").Choice} choice
   * @param {string | undefined} wanted The choice, from `choiceText`.
   * @param {VoteOptions} options
   */
  async #voteAnew(contest, choice, wanted, { progress, copied, signal }) {
    const ballot = await this.prepare(contest, choice, progress, { signal });
    try {
      this.#sent.setChoice(ballot, wanted);
      return await this.cast(ballot, { signal });
    } catch (error) {
      if (!isCopied(error)) throw error;
      copied?.(ballot.code);
      const again = await this.prepare(contest, choice, progress, { signal });
      require(isSame(ballot, again), "BAL-3", MOVED);
      this.#sent.setChoice(again, wanted);
      return this.cast(again, { signal });
    }
  }

  /**
   * Return the receipt of the voter's sent ballot that the box holds, if any; throw unless it has the wanted choice.
   *
   * @param {SentBallot[]} sent
   * @param {string} wanted From `choiceText`.
   * @param {boolean} hasVoted The service has said so of whoever is signed in.
   * @param {VoteOptions} options
   */
  async #earlierReceipt(sent, wanted, hasVoted, { copied, signal }) {
    for (const entry of sent.filter((one) => !one.isCopied)) {
      const { ballot, choice } = entry;
      if (!(await this.#isOfThisVoter(entry, hasVoted, signal))) continue;
      const { recorded, receipt } = await this.outcome(ballot, { signal });
      if (!recorded) continue;
      if (receipt && (await this.#wasCastByAnother(ballot, sent, signal))) {
        copied?.(ballot.code);
        continue;
      }
      if (receipt && choice === wanted) return receipt;
      if (!receipt && (choice === wanted || choice === undefined)) throw noReceipt();
      throw new ServiceError(409, "AlreadyVoted", "BOX-7", "A ballot that was sent earlier is in the box, and counts.", receipt);
    }
    return undefined;
  }

  /**
   * A receipt shows that the box holds these bytes, and not who cast them. Sending them again changes nothing, and tells.
   *
   * @param {Prepared} ballot
   * @param {SentBallot[]} sent
   * @param {AbortSignal} [signal]
   */
  async #wasCastByAnother(ballot, sent, signal) {
    this.#sent.remember(ballot.contest, sent);
    try {
      await this.cast(ballot, { signal });
      return false;
    } catch (refused) {
      if (isCopied(refused)) return true;
      throw refused;
    }
  }

  /**
   * Return whether a sent ballot is that of the person who now votes. The next person at a page must not take its receipt
   * for theirs, nor learn its choice by trying one.
   *
   * @param {SentBallot} entry
   * @param {boolean} hasVoted
   * @param {AbortSignal} [signal]
   */
  async #isOfThisVoter({ ballot, choice }, hasVoted, signal) {
    const voter = this.#voter ?? ballot.voter;
    if (!voter) return hasVoted && choice !== undefined; // the service names no voters, so nothing better is known
    try {
      await this.#service.until(signal).json("slot", { contest: ballot.contest }, voter, this.#holder);
      return true;
    } catch (refused) {
      if (!isFinal(refused)) throw refused;
      const { status, kind, check, message } = refused;
      if (kind === "NotSignedIn" && this.#voter === undefined) throw new CouldNotCheck(status, kind, check, message);
      return kind !== "AnotherVoter";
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
   * @throws {Refused} REF-1 to REF-3: this election did not issue it. BRD: the log is damaged. With the `subject`
   *   `close.json`: the closing is invalid, or closes another log (CKP-1).
   */
  async check(given, { signal } = {}) {
    return this.#log.check(this.#service.until(signal), given);
  }

  /**
   * Look for the published ballots that have a short code. A code is only a label, never evidence.
   *
   * @param {string} typed
   * @param {CallOptions} [options]
   * @returns {Promise<Found>}
   * @throws {Refused} REF-5: it is mistyped. Or as for `check`.
   */
  async find(typed, { signal } = {}) {
    const service = this.#service.until(signal);
    const code = readCode(typed);
    const found = await service.json("code", { code });
    const ballots = found?.ballots;
    if (!Array.isArray(ballots)) throw notUnderstood(200);
    const own = this.#election && ballots.length ? await this.#log.confirm(service, code, ballots) : [];
    // What the service says about the closing is only its word.
    return { ...found, code, ballots: ballots.map((ballot, i) => ({ ...ballot, ...(own[i] ?? { confirmed: false }) })) };
  }

  /**
   * Return those of some short codes that are in the log. The whole log is read, so the service can deny none of them.
   *
   * @param {string[]} typed
   * @param {CallOptions} [options]
   * @returns {Promise<string[] | undefined>} Undefined while the log is not public.
   * @throws {Refused} REF-5: one is mistyped. BRD: the log is damaged.
   */
  async findInLog(typed, { signal } = {}) {
    return this.#log.findInLog(this.#service.until(signal), typed.map(readCode));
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
    this.#unsent.release(ballot.bytes);
    return this.#log.dispute(this.#service.until(signal), ballot, reference);
  }
}

/**
 * Return whether two ballots, or places, count the same way and belong to the same voter.
 *
 * @param {{ unit: string, weight: number, voter?: string }} one
 * @param {{ unit: string, weight: number, voter?: string }} other
 */
const isSame = (one, other) =>
  one.unit === other.unit && one.weight === other.weight && (one.voter ?? "") === (other.voter ?? "");

/** Return whether the service has refused, so that a retry would not help. @param {unknown} error @returns {error is ServiceError} */
const isFinal = (error) => error instanceof ServiceError && !error.passing;

/** Return whether the service has refused a ballot because it holds a copy. @param {unknown} error */
const isCopied = (error) => error instanceof ServiceError && error.check === "BAL-4";

const noReceipt = () => new ServiceError(410, "NoReceipt", "BOX-6", "The ballot is in the box, but the vote closed before its receipt arrived.");
