// SPDX-License-Identifier: Apache-2.0
// The numbered checks before a key share signs or decrypts (spec/duties.md). Screens show a duty's needs, and supply what
// the trustee answers; only `Duty.sign` and `Duty.decrypt` use the share for an act or a count.

import { hex } from "../../src/bytes.js";
import { verifyList, writeList } from "./checking-list.js";
import { verifyCredentials } from "./credentials.js";
import { earlierOpening, entries, finalUseOf, isCancellation, read, recordDecryption, recordSigning, verifyKeyNotReplaced, verifyKeyUnused, verifyOnlyBox, write } from "./memory.js";
import { NotDue, Unchecked, Wrong, ensure } from "./outcomes.js";
import { clockOf, previewBox, verifyClosing, verifyNotLapsed, verifyProposal } from "./procedures.js";
import { MAX_RECEIPT_CHARACTERS, explainLosses } from "./receipts.js";
import { describeNewerKey, droppedRemarks, findUnrecorded, isStillProposed } from "./unrecorded-acts.js";

/** @typedef {import("./index.js").Context} Context */
/** @typedef {import("./index.js").Proposal} Proposal */
/** @typedef {import("./index.js").Closed} Closed */
/** @typedef {import("./index.js").Preview} Preview */
/** @typedef {Pick<import("../keys/index.js").KeyShare, "trustee" | "signAct" | "decrypt">} Share */
/** @typedef {"newer-key" | "second-opening" | "missing-ballots" | "difference" | "fingerprints" | "uncompared" | "voting-codes" | "nobody-decrypted" | "dispute" | "checking-list" | "no-complaints" | "paper-sheets" | "paper-act" | "signed-acts"} Need */
/** @typedef {Pick<Wrong, "check" | "code" | "subject" | "voters">} Refusal */

/** Below this, a count is worth a warning even if the sealed minimum allows it. */
const FEW_BALLOTS = 5;

/** The rule that stops the share while a need is open. @type {Record<Need, string>} */
const RULES = {
  "missing-ballots": "CKP-3", difference: "RMT-11", fingerprints: "RMT-11", "voting-codes": "ELG-11",
  "nobody-decrypted": "CAN-3", dispute: "CAN-2", "checking-list": "CKP-5", "no-complaints": "CKP-5", "paper-sheets": "PAP-3",
  "paper-act": "PAP-3", "signed-acts": "RMT-24", "second-opening": "RMT-22", uncompared: "RMT-11", "newer-key": "KEY-16",
}; // prettier-ignore

/** What a trustee has seen and answered during one visit. It outlasts a duty, and is never stored. */
export class Answers {
  /** The box's fingerprint, in case the browser's storage is erased meanwhile. */
  shown = "";
  /** The same, once it was compared with the other trustees'. */
  compared = "";
  /** The ids of those who had decrypted by then, and from whom nothing had come. @type {string[]} */
  uncompared = [];
  /** The digest of the seal or opening that the trustee signs although an earlier opening's time has passed. */
  reopened = "";
  /** The id of the election that the trustee counts although they have tested a newer key. */
  despiteNewerKey = "";
  /** References that were found missing, in case they could not be stored. @type {Set<string>} */
  missing = new Set();
  /** Those for which the bureau has accepted the risk. @type {Set<string>} */
  accepted = new Set();
  /** For what the check of the voting codes has passed, or the bureau has decided. */
  codes = "";
  /** The digest of the cancellation for which the trustee states that nobody has decrypted. */
  nobodyDecrypted = "";
  /** The box's fingerprint, once the voters' list has passed. */
  listed = "";
  /** The same, once the trustee states that voters have had that list, and that no complaint is open. */
  uncontested = "";
  /** The digest of the paper act whose closing and figures the trustee found on the sheets. */
  sheets = "";
}

/** In the specification's order. A check throws, or returns its open need. @type {{ before: string[], run: (duty: Duty<any>) => Promise<Need | void> }[]} */
export const CHECKS = [
  { before: ["seal", "open"], run: checkKeyUnused },
  { before: ["close", "decrypt"], run: checkClosingTime },
  { before: ["decrypt"], run: checkOnlyDecryption },
  { before: ["close", "decrypt"], run: checkOnlyBoxShown },
  { before: ["decrypt"], run: checkNoBallotMissing },
  { before: ["close", "decrypt"], run: checkFingerprints },
  { before: ["open", "decrypt"], run: checkVotingCodes },
  { before: ["close", "decrypt"], run: findSmallCounts },
  { before: ["cancel", "decrypt"], run: checkOneEnding },
  { before: ["decrypt"], run: checkPeriodHeld },
  { before: ["paper", "decrypt"], run: checkPaperCounted },
  { before: ["amend", "cancel", "close", "paper", "decrypt", "minutes"], run: checkSignedActsTold },
];

/** 1. Whoever has only signed an opening cannot know whether the vote began, and so is asked. @param {Duty<Proposal>} duty @returns {Promise<Need | void>} */
async function checkKeyUnused(duty) {
  const { kind, subject, context, answers } = duty;
  if (kind === "seal") await verifyKeyUnused(context.memory, hex(subject.election.keysDigest));
  duty.earlierOpening = await earlierOpening(context.memory, subject, clockOf(context));
  if (duty.earlierOpening && answers.reopened !== hex(subject.digest)) return "second-opening";
}

/** 2. Only a test may be closed early, and its closing then says so (ACT-3). @param {Duty<Closed | Preview>} duty */
async function checkClosingTime({ kind, subject: { election, closing }, context }) {
  const { closes } = election.inForce;
  if (!closing.early && clockOf(context) < closes) throw new NotDue(kind === "decrypt" ? "SHR-5" : "RMT-10", "too-early", closes);
}

/** 3. @param {Duty<Closed>} duty */
async function checkOnlyDecryption({ subject, context }) {
  if ((await finalUseOf(context.memory, subject.election)) === "cancelled") throw new NotDue("CAN-3", "signed-cancellation");
  return verifyOnlyBox(subject, context.memory);
}

/** 4. The trustee sends a fingerprint to the others as soon as it is shown, so from then on no other box will do. @param {Duty<Closed | Preview>} duty */
async function checkOnlyBoxShown({ subject: { election, closing: { fingerprint } }, context: { memory }, answers }) {
  const stored = await read(memory, entries.fingerprint(election));
  ensure([stored?.fingerprint, answers.shown].every((shown) => !shown || shown === fingerprint), "RMT-11", "", "second-box");
  if (!stored) await write(memory, entries.fingerprint(election), { fingerprint });
  answers.shown = fingerprint;
}

/** 5. It must follow check 4, or showing another box would erase the memory of a missing ballot. @param {Duty<Closed | Preview>} duty @returns {Promise<Need | void>} */
async function checkNoBallotMissing(duty) {
  const { subject, context, missing } = duty;
  duty.missing = missing.filter((reference) => !duty.inBox.includes(reference));
  if (duty.missing.length < missing.length) await write(context.memory, entries.missing(subject.election), duty.missing);
  if (duty.lacksBallots) return "missing-ballots";
}

/** 6. @param {Duty<Closed | Preview>} duty @returns {Promise<Need | void>} */
async function checkFingerprints(duty) {
  const { subject, context, answers } = duty;
  const stored = await read(context.memory, entries.fingerprint(subject.election));
  duty.differing = stored?.differing ?? [];
  duty.asksOwnFingerprint = !stored?.compared;
  if (duty.differing.length) return "difference";
  if (answers.compared !== subject.closing.fingerprint) return "fingerprints";
  if (duty.kind === "decrypt" && answers.uncompared.length) return "uncompared";
}

/** 7. @param {Duty<Proposal | Closed>} duty @returns {Promise<Need | void>} */
async function checkVotingCodes(duty) {
  const { kind, subject, context, answers } = duty;
  if (!subject.election.manifest.issuer) return;
  duty.refusal = await read(context.memory, entries.refusal(subject.election, kind === "decrypt"));
  if (answers.codes !== codesSubject(duty)) return "voting-codes";
}

/** A decision covers one election, one box and one refusal or none. @param {Duty<any>} duty */
const codesSubject = ({ subject, refusal }) => [subject.election.id, subject.closing?.fingerprint, refusal?.check].join();

/** 8. A trustee who signed the closing was warned then. @param {Duty<Closed | Preview>} duty */
async function findSmallCounts(duty) {
  const { kind, subject, trustee } = duty;
  if (!("box" in subject) || (kind === "decrypt" && subject.closing.signers.includes(trustee))) return;
  const enough = Math.max(FEW_BALLOTS, subject.election.manifest.counting.minimum);
  duty.smallCounts = subject.box.contests.filter(({ fewest }) => fewest > 0 && fewest < enough);
}

/** 9. No answer meets `dispute`: the page works for a record, and a cancelled one takes no result. @param {Duty<any>} duty @returns {Promise<Need | void>} */
async function checkOneEnding(duty) {
  if (duty.kind === "cancel") return checkNobodyDecrypted(duty);
  if (duty.subject.election.inForce.cancelled) return "dispute";
}

/** The server could hide the closing, so this browser's clock and memory count too. @param {Duty<Proposal & { kind: "amend" }>} duty @returns {Promise<Need | void>} */
async function checkNobodyDecrypted({ subject: { election, digest, isClosed }, context, answers }) {
  ensure((await finalUseOf(context.memory, election)) !== "decrypted", "CAN-3", "", "decrypted");
  if (clockOf(context) >= (election.inForce.paper?.ends ?? Infinity)) throw new NotDue("CAN-3", "paper-ended");
  const hasShownBox = answers.shown || (await read(context.memory, entries.fingerprint(election)));
  const mayBeClosed = isClosed || hasShownBox || election.goesBack || clockOf(context) >= election.inForce.closes;
  if (mayBeClosed && answers.nobodyDecrypted !== hex(digest)) return "nobody-decrypted";
}

/** 10. @param {Duty<Closed | Preview>} duty @returns {Promise<Need | void>} */
async function checkPeriodHeld({ subject: { election, closing }, answers }) {
  if (!election.manifest.checking_minutes) return;
  if (answers.listed !== closing.fingerprint) return "checking-list";
  if (answers.uncontested !== closing.fingerprint) return "no-complaints";
}

/** 11. No answer meets `paper-act`. It is no refusal, since a checking period may begin meanwhile. @param {Duty<Proposal | Closed | Preview>} duty @returns {Promise<Need | void>} */
async function checkPaperCounted({ subject, context, answers }) {
  const { manifest, inForce: { paper }, paperActs } = subject.election; // prettier-ignore
  if (!paper) return;
  if (!("digest" in subject)) return paperActs.length ? undefined : "paper-act";
  if (manifest.mode === "REAL" && clockOf(context) < paper.ends) throw new NotDue("PAP-3", "paper-open", paper.ends);
  if (answers.sheets !== hex(subject.digest)) return "paper-sheets";
}

/** 12. The server may have shown the voters an act that it hides here. @param {Duty<any>} duty @returns {Promise<Need | void>} */
async function checkSignedActsTold(duty) {
  const { kind, subject, context, trustee } = duty;
  const unrecorded = await findUnrecorded(context.memory, subject.election, trustee);
  const lacking = [];
  for (const signed of unrecorded.filter(({ digest }) => !subject.digest || digest !== hex(subject.digest))) {
    const known = duty.lacking.find(({ digest }) => digest === signed.digest);
    lacking.push(known ?? { ...signed, isProposed: await isStillProposed(signed, duty) });
  }
  duty.lacking = lacking;
  if (kind !== "minutes") return;
  duty.droppedRemarks = await droppedRemarks(context.memory, subject.election, trustee, subject.act.remarks);
  if (duty.statements.length) return "signed-acts";
}

/**
 * Signing one act, or decrypting one box. Every method that changes something makes the checks again.
 *
 * @template {Proposal | Closed | Preview} Subject
 */
export class Duty {
  /** What only a person can supply, in the order of the checks. @type {Need[]} */
  needs = [];
  /** The references whose ballots are not in the box (CKP-3). @type {string[]} */
  missing = [];
  /** Those of them under a key that the record lacks. @type {string[]} */
  unknownKey = [];
  /** Remembered references whose ballots have turned out to be in the box. @type {string[]} */
  inBox = [];
  /** What the trustee has signed, and the record lacks (RMT-24). @type {(import("./unrecorded-acts.js").UnrecordedAct & { isProposed: boolean })[]} */
  lacking = [];
  /** Says that the trustee has tested a newer key (KEY-16). @type {ReturnType<typeof describeNewerKey> | undefined} */
  newerKey;
  /** The lines of remarks that the trustee has signed, and these minutes lack. @type {string[]} */
  droppedRemarks = [];
  /** Whether to offer a field for the first fingerprint that the trustee sent, which this browser cannot know. */
  asksOwnFingerprint = false;
  /** The names of those whose fingerprint differed. @type {string[]} */
  differing = [];
  /** Why the check of the voting codes last failed. @type {Refusal | undefined} */
  refusal;
  /** An opening that was signed under this key, and whose time has passed (RMT-22). @type {{ time?: number } | undefined} */
  earlierOpening;
  /** The contests to warn of. @type {import("./index.js").Box["contests"]} */
  smallCounts = [];
  #share;

  /** @param {Proposal["kind"] | "cancel" | "decrypt"} kind @param {Subject} subject @param {Share} share @param {Context} context @param {Answers} answers */
  constructor(kind, subject, share, context, answers) {
    this.kind = kind;
    this.subject = subject;
    this.trustee = share.trustee.id;
    this.context = context;
    this.answers = answers;
    this.#share = share;
  }

  /** Whether a missing ballot stops decryption. It does not stop the signing of the closing. */
  get lacksBallots() {
    return this.missing.some((reference) => !this.answers.accepted.has(reference));
  }

  /** Whether a lost reference key may explain the missing ballots. */
  get losses() {
    return explainLosses(this.subject.election, this.missing.filter((reference) => !this.unknownKey.includes(reference)));
  }

  /** The lines of RMT-24 and KEY-16 that this duty must add to the remarks. An act that is still proposed may enter the record until there are minutes. */
  get statements() {
    const { kind, subject, lacking, newerKey } = /** @type {Duty<any>} */ (this);
    const told = newerKey ? [...lacking, { ...newerKey, isProposed: false }] : lacking;
    if (kind === "decrypt") return told.filter(({ isProposed }) => !isProposed).map(({ statement }) => statement);
    if (kind === "minutes") return told.map(({ statement }) => statement).filter((line) => !subject.act.remarks.includes(line));
    return [];
  }

  /** Whether the bureau may go on without a passed check of the voting codes. Keys that were refused must be sealed again. */
  get mayWaiveCodes() {
    return this.kind === "decrypt" || !this.refusal;
  }

  /** Make the checks, after a change if one is given, while no other tab can use the memory. @param {() => Promise<unknown>} [change] */
  async review(change) {
    await this.context.exclusively(async () => {
      await change?.();
      await this.#check();
    });
    return this;
  }

  async #check() {
    const { election } = this.subject;
    const hasNewerKey = await verifyKeyNotReplaced(this.context.memory, election.keysDigest, this.kind !== "seal" && this.kind !== "open");
    this.newerKey = hasNewerKey ? describeNewerKey(election, this.trustee) : undefined;
    if ("closing" in this.subject) {
      this.missing = await this.#allMissing();
      const receipts = await Promise.all(this.missing.map(this.subject.closing.checkReceipts));
      [this.inBox, this.unknownKey] = ["found", "unknown-key"].map((verdict) => this.missing.filter((_, i) => receipts[i][0].verdict === verdict));
    }
    /** @type {Need[]} */
    const needs = [];
    if (hasNewerKey && this.kind === "decrypt" && this.answers.despiteNewerKey !== election.id) needs.push("newer-key");
    for (const { before, run } of CHECKS) {
      const need = before.includes(this.kind) && (await run(this));
      if (need) needs.push(need);
    }
    this.needs = needs;
  }

  /** @returns {Promise<string[]>} */
  async #allMissing() {
    const stored = await read(this.context.memory, entries.missing(this.subject.election));
    return [...new Set([...(stored ?? []), ...this.answers.missing])];
  }

  get #closing() {
    if (!("closing" in this.subject)) throw new TypeError("This duty has no box.");
    return this.subject.closing;
  }

  /** Judge the receipts in each untrusted text, and remember only those without a ballot (CKP-2). @param {string[]} texts */
  async checkReceipts(texts) {
    if (texts.reduce((length, text) => length + text.length, 0) > MAX_RECEIPT_CHARACTERS) throw new Unchecked("receipts-size");
    const receipts = await Promise.all(texts.map(this.#closing.checkReceipts));
    const missing = receipts.flat().filter(({ verdict }) => verdict === "missing" || verdict === "unknown-key");
    for (const { reference } of missing) this.answers.missing.add(reference);
    if (missing.length) await this.review(async () => write(this.context.memory, entries.missing(this.subject.election), await this.#allMissing()));
    return receipts;
  }

  /**
   * Compare the fingerprints that have come (RMT-11). A difference counts even if another text is not whole, so that it cannot be
   * corrected away.
   *
   * @param {{ id?: string, name: string, text: string }[]} received With the trustee's own first one, if it is asked for and there is one.
   * @param {boolean} isComplete Whether the trustee has sent their own, and states that no other has come.
   * @param {string[]} [decrypted] The ids of those who have decrypted by now. Whoever does so later has had this trustee's fingerprint.
   * @returns {Promise<number>} The index of the first text that is no whole fingerprint, or -1.
   */
  async compareFingerprints(received, isComplete, decrypted = []) {
    const { fingerprint } = this.#closing;
    const texts = received.map(({ text }) => text.replace(/\s/g, "").toLowerCase());
    const areWhole = texts.map((text) => /^[0-9a-f]{64}$/.test(text));
    const differing = received.filter((_, i) => areWhole[i] && texts[i] !== fingerprint).map(({ name }) => name);
    this.answers.compared = isComplete && texts.every((text) => text === fingerprint) ? fingerprint : "";
    this.answers.uncompared = decrypted.filter((trustee) => trustee !== this.trustee && !received.some(({ id }) => id === trustee));
    await this.review(async () => {
      if (differing.length) return this.#rememberDiffering(differing);
      const entry = entries.fingerprint(this.subject.election);
      const stored = await read(this.context.memory, entry);
      if (this.answers.compared && stored && !stored.compared && !stored.differing?.length) await write(this.context.memory, entry, { ...stored, compared: true });
    });
    return areWhole.indexOf(false);
  }

  /** The trustee states that what differed was not a fingerprint that they were sent. They must then compare again. */
  async retractDifference() {
    this.answers.compared = "";
    await this.review(() => this.#rememberDiffering([]));
  }

  /** @param {string[]} differing */
  #rememberDiffering(differing) {
    return write(this.context.memory, entries.fingerprint(this.subject.election), { fingerprint: this.#closing.fingerprint, differing });
  }

  /**
   * Check the voting codes (ELG-5, ELG-11). A refusal is remembered in `refusal`, and gives no result.
   *
   * @param {Omit<import("./credentials.js").CredentialInputs, "election" | "marks">} inputs
   * @returns {Promise<{ report: import("./credentials.js").CredentialReport, accept: () => Promise<unknown> } | undefined>} The need
   *   is met once the trustee has read the report, and accepts it.
   */
  async checkCodes(inputs) {
    const { subject, context } = this;
    const marks = "marks" in subject ? subject.marks : undefined;
    if (this.kind === "decrypt" && !marks) throw new TypeError("A preview has no verified marks.");
    /** @param {Refusal} [refusal] */
    const remember = (refusal) => this.review(() => write(context.memory, entries.refusal(subject.election, this.kind === "decrypt"), refusal));
    this.answers.codes = "";
    try {
      const report = await verifyCredentials({ ...inputs, election: subject.election, marks }, context);
      await remember();
      const passed = codesSubject(this);
      return { report, accept: () => this.review(async () => (this.answers.codes = passed)) };
    } catch (error) {
      context.signal?.throwIfAborted();
      // Another issuer's files are most likely the trustee's mistake, which must not reach the minutes as a failed check.
      if (!(error instanceof Wrong) || error.code === "other-issuer") throw error;
      await remember({ check: error.check, code: error.code, subject: error.subject, voters: error.voters });
      return undefined;
    }
  }

  /**
   * Meet a need by the bureau's decision. It covers what the trustee was last shown, and counts only once it is in the remarks.
   *
   * @param {"missing-ballots" | "uncompared" | "voting-codes"} need
   * @param {() => Promise<unknown>} publish Adds the trustee's statement to their remarks.
   */
  async decide(need, publish) {
    const [missing, codes] = [this.missing, codesSubject(this)];
    ensure(need !== "voting-codes" || this.mayWaiveCodes, "ELG-5", "", "keys-refused");
    await publish();
    if (need === "voting-codes") this.answers.codes = codes;
    else if (need === "uncompared") this.answers.uncompared = [];
    else for (const reference of missing) this.answers.accepted.add(reference);
    await this.review();
  }

  /** Return a new list for the voters (CKP-4). */
  newList() {
    if (!("sums" in this.subject)) throw new TypeError("Only a verified, closed box is listed.");
    return writeList(this.subject, clockOf(this.context));
  }

  /** Check the list that voters received (CKP-5). What was stated about another list no longer counts. @param {string} text Untrusted. */
  async checkList(text) {
    this.answers.listed = this.answers.uncontested = "";
    await verifyList(text, { election: this.subject.election, closing: this.#closing }, clockOf(this.context));
    this.answers.listed = this.#closing.fingerprint;
    await this.review();
  }

  /** The trustee states that voters have had the checked list for the whole period, and that no complaint is open. */
  async stateNoComplaints() {
    this.answers.uncontested = this.answers.listed;
    await this.review();
  }

  /** The trustee states that the bureau opens a vote again with this key, and that any ballots are lost (RMT-22). */
  async stateSecondOpening() {
    if ("digest" in this.subject) this.answers.reopened = hex(this.subject.digest);
    await this.review();
  }

  /** The trustee states that the bureau counts under this key, although a newer one was tested (KEY-16). */
  async stateReplacedKey() {
    this.answers.despiteNewerKey = this.subject.election.id;
    await this.review();
  }

  /** The trustee states that nobody who sent them a fingerprint has decrypted (CAN-3). */
  async stateNobodyDecrypted() {
    if ("digest" in this.subject) this.answers.nobodyDecrypted = hex(this.subject.digest);
    await this.review();
  }

  /** The trustee states that the closing's digest and the figures are those of the sheets (PAP-3). */
  async stateSheetsMatch() {
    if ("digest" in this.subject) this.answers.sheets = hex(this.subject.digest);
    await this.review();
  }

  /** Make the checks a last time, and store what the share is about to do. @param {() => Promise<void>} record */
  #commit(record) {
    return this.context.exclusively(async () => {
      await this.#check();
      const [need] = this.needs;
      if (need) throw new NotDue(this.kind === "open" && need === "voting-codes" ? "ELG-5" : RULES[need], "open-need");
      await record();
    });
  }

  /** Return the signature's file for the inbox. */
  async sign() {
    const { subject } = this;
    if (!("digest" in subject)) throw new TypeError("Only a verified act is signed.");
    if (subject.kind === "amend") verifyNotLapsed(subject, this.context); // the screen may have been left open
    await this.#commit(() => recordSigning(subject, this.trustee, this.context.memory));
    return this.#share.signAct(subject);
  }

  /**
   * Return the decryption shares' files. None exists before the memory is on disk (SHR-5).
   *
   * @param {Parameters<Share["decrypt"]>[1]} work
   * @param {(lines: string[]) => Promise<unknown>} [publish] Adds `statements` to the trustee's remarks, first.
   */
  async decrypt(work, publish) {
    const { subject } = this;
    if (!("sums" in subject)) throw new TypeError("Only a verified box is decrypted.");
    await this.#commit(async () => {
      if (this.statements.length) await publish?.(this.statements);
      await recordDecryption(subject, this.context.memory);
    });
    return this.#share.decrypt(subject, work);
  }
}

/** Verify a proposed act, and make its checks. @param {string} name As in `verifyProposal`. @param {Share} share @param {Context} context @param {Answers} answers */
export async function prepareSigning(name, share, context, answers) {
  const proposal = await verifyProposal(name, context);
  return new Duty(isCancellation(proposal) ? "cancel" : proposal.kind, proposal, share, context, answers).review();
}

/** Verify the closed box, and make the checks before decrypting. @param {Share} share @param {Context} context @param {Answers} answers */
export const prepareDecryption = async (share, context, answers) => new Duty("decrypt", await verifyClosing(context), share, context, answers).review();

/**
 * Make the checks of the closing, proposed or signed, without reading a ballot, so that trustees can check receipts and exchange
 * fingerprints meanwhile. This duty can neither sign nor decrypt.
 *
 * @param {Share} share
 * @param {Context} context
 * @param {Answers} answers
 */
export async function previewCount(share, context, answers) {
  const preview = await previewBox(context);
  return new Duty(preview.root ? "decrypt" : "close", preview, share, context, answers).review();
}

/**
 * Return what this browser found against a count. The others may have decrypted all the same.
 *
 * @param {import("./index.js").Memory} memory
 * @param {import("./index.js").ElectionFacts} election
 * @returns {Promise<{ missing: string[], refusal?: Refusal }>}
 */
export const findingsAgainstCount = async (memory, election) => ({
  missing: (await read(memory, entries.missing(election))) ?? [],
  refusal: await read(memory, entries.refusal(election, true)),
});
