// SPDX-License-Identifier: Apache-2.0
// Verifying the record and the act for each thing that a trustee does (ACT-8, ACT-11, ACT-12, RMT-9, RMT-10). The checks of
// duties.js follow.

import { hex } from "../../src/bytes.js";
import { canonicalBytes } from "../../src/documents.js";
import { verifyBureau } from "../../src/election.js";
import { framedDigest } from "../../src/hashes.js";
import { AMENDMENT, MANIFEST, SEAL } from "../../src/kinds.js";
import { readNoteKey } from "../../src/notes.js";
import { boxFingerprint, marksOf, signedDigest, verifyClosingAct, verifyMarks, verifyOpening, withdrawalOf } from "./acts.js";
import { estimateBallots, verifyBallots } from "./ballots.js";
import { trackingCodes } from "./checking-list.js";
import { verifyCount } from "./count.js";
import { readTieDrawings } from "./drawing.js";
import { withRereading } from "./files.js";
import { CLOSING, MINUTES_ACT, OPENING, PAPER_ACT, isSame, total } from "./kinds.js";
import { readLog } from "./log.js";
import { verifyOnlyBox } from "./memory.js";
import { verifyMinutes } from "./minutes.js";
import { NotDue, Unchecked, checking, ensure } from "./outcomes.js";
import { paperWarnings, verifyPaperAct } from "./paper.js";
import { receiptChecker } from "./receipts.js";
import { deadlineOf, readRecord, verifyAmendment } from "./record.js";
import { keysDigestOf, readSetup, verifyKey } from "./setup.js";
import { computeSums, fewestOpened, groupsOfContest } from "./sums.js";

/** @typedef {import("./index.js").Context} Context */
/** @typedef {import("./index.js").Proposal} Proposal */
/** @typedef {import("./files.js").ServerFiles} ServerFiles */
/** @typedef {import("./minutes.js").ClosedRecord} ClosedRecord */
/** @typedef {import("./record.js").VerifiedRecord} VerifiedRecord */

const MAX_CLOCK_SKEW = 300;

/** @param {Context} context */
export const clockOf = ({ now }) => (now ? now() : Date.now() / 1000);

/**
 * Verify a proposed act against the record that it will enter.
 *
 * @param {string} name `seal`, `open`, `amend-<n>`, `close`, `paper-<n>` or `minutes`.
 * @param {Context} context
 * @returns {Promise<Proposal>}
 */
export function verifyProposal(name, context) {
  const [, series, number] = /^(amend|paper)-([1-9][0-9]{0,2})$/.exec(name) ?? [];
  const stem = series ? `${series === "amend" ? "amendments" : series}/${number}` : name;
  return withRereading(context, async (files) => {
    if (name !== "seal" && files.has(`record/${stem}.json`)) throw new NotDue("ACT-8", "in-force");
    const verify = series === "amend" ? proposedAmendment : series === "paper" ? proposedPaperAct : PROPOSALS.get(name);
    if (!verify || !files.has(`acts/${name}.json`)) throw new NotDue("ACT-8", "no-proposal");
    return verify(files, context, name);
  });
}

/** @type {Map<string, (files: ServerFiles, context: Context, name: string) => Promise<Proposal>>} */
const PROPOSALS = new Map([["seal", proposedSeal], ["open", proposedOpening], ["close", proposedClosing], ["minutes", proposedMinutes]]); // prettier-ignore

/** @param {ServerFiles} files @param {Context} context @returns {Promise<Proposal>} */
async function proposedSeal(files, context) {
  const setup = await readSetup(files, context, true);
  const { seal: act, election: { manifest, keys, inForce } } = setup; // prettier-ignore
  const [digest, keysDigest] = [await signedDigest(act), keysDigestOf(setup)];
  const former = await verifyReplacement(files, act);
  // Stored seals that fix neither the weights nor who made the key still verify, but no new one is signed.
  ensure(manifest.version > 1 && (keys.ceremony === "dealer" || act.circle), "ACT-1", "acts/seal.json");
  await verifyKey(files, context, setup);
  const rollDigest = hex(await framedDigest("evote/v1/roll", manifest.roll.map(canonicalBytes)));
  const election = { id: "", seal: act, sealDigest: hex(digest), manifest, keys, keysDigest, inForce, paperActs: [], recorded: new Set(), remembered: false, goesBack: false };
  return { kind: "seal", name: "seal", digest, act, election, rollDigest, former };
}

/**
 * Check that a proposed seal replaces exactly the record's seal, or none, and that the vote has not been opened. The former
 * election may have another key, so nothing else of it is verified. Return its seal and manifest.
 *
 * @param {ServerFiles} files
 * @param {import("../../src/kinds.js").Seal} act
 */
async function verifyReplacement(files, act) {
  const former = files.has("record/seal.json") ? await files.read("record/seal.json", SEAL) : undefined;
  if (former && isSame({ ...former.document, signatures: [] }, { ...act, signatures: [] })) throw new NotDue("ACT-8", "in-force");
  ensure(isSame(act.supersedes, former ? [former.digest] : []), "ACT-1", "acts/seal.json");
  if (!former) return undefined;
  const log = await readLog(files, await checking("record/seal.json", () => readNoteKey(former.document.log_key)), []);
  if (log.has("open")) throw new NotDue("ACT-1", "in-force");
  const manifest = await files.read("record/manifest.json", MANIFEST);
  ensure(manifest.digest === former.document.manifest, "ACT-1", "record/manifest.json");
  return { seal: former.document, manifest: manifest.document };
}

/** @param {ServerFiles} files @param {Context} context @returns {Promise<Proposal>} */
async function proposedOpening(files, context) {
  const record = await verifyRecord(files, context);
  const proposal = await readProposal(record, "open", OPENING);
  await verifyOpening(record, proposal.act, "acts/open.json");
  verifyNotAhead(proposal.act, record.manifest.timetable.opens, context);
  return { kind: "open", ...proposal };
}

/** @param {ServerFiles} files @param {Context} context @param {string} name @returns {Promise<Proposal>} */
async function proposedAmendment(files, context, name) {
  const toCancel = (await files.read(`acts/${name}.json`, AMENDMENT)).document.change.what === "cancel";
  const record = await verifyRecord(files, { ...context, toCancel });
  const proposal = await readProposal(record, name, AMENDMENT);
  if (record.facts.goesBack && proposal.act.change.what !== "cancel") throw new Unchecked("changed", `acts/${name}.json`);
  const [{ act }, { inForce }] = [proposal, record.election];
  ensure(name === `amend-${act.number}`, "ACT-7", `acts/${name}.json`);
  await verifyAmendment(record, structuredClone(inForce), act, `acts/${name}.json`);
  const deadline = deadlineOf(act);
  if (record.log.has(deadline.kind) || record.log.has("result")) throw new NotDue(deadline.rule, "in-force");
  if (act.change.what === "cancel" && record.log.has("paper")) throw new NotDue("CAN-2", "paper-ended");
  verifyNotAhead(act, 0, context);
  verifyNotLapsed(proposal, context);
  return { kind: "amend", ...proposal, isClosed: record.closing !== undefined };
}

/** @param {ServerFiles} files @param {Context} context @returns {Promise<Proposal>} */
async function proposedClosing(files, context) {
  const record = await verifyRecord(files, context);
  const { opened, ...proposal } = await readProposedClosing(record);
  const { box } = await verifyBox(record, proposal.act, context);
  verifyNotAhead(proposal.act, opened, context);
  return { kind: "close", ...proposal, box, closing: await closingFacts(record, proposal.act) };
}

/** @param {VerifiedRecord} record Without a closing. */
async function readProposedClosing(record) {
  const proposal = await readProposal(record, "close", CLOSING);
  ensure(record.opening, "ACT-3", "acts/close.json");
  await verifyClosingAct(record, record.log, record.opening, proposal.act, "acts/close.json");
  return { ...proposal, opened: record.opening.time };
}

/** Return the closing in force, or else the proposed one. @param {VerifiedRecord} record */
async function closingOf(record) {
  if (!record.closing && !record.files.has("acts/close.json")) throw new NotDue("END-1", "not-closed");
  return record.closing ?? (await readProposedClosing(record)).act;
}

/** @param {ServerFiles} files @param {Context} context @param {string} name @returns {Promise<Proposal>} */
async function proposedPaperAct(files, context, name) {
  const record = await verifyRecord(files, context);
  if (record.log.has("end") || files.has("record/minutes.json")) throw new NotDue("PAP-3", "in-force");
  const proposal = await readProposal(record, name, PAPER_ACT);
  const closing = await closingOf(record);
  ensure(name === `paper-${proposal.act.number}`, "PAP-3", `acts/${name}.json`);
  await verifyPaperAct(record, closing, proposal.act, record.paperActs.length + 1, `acts/${name}.json`);
  verifyNotAhead(proposal.act, record.closing?.time ?? 0, context);
  return { kind: "paper", ...proposal, warnings: paperWarnings(record, closing, proposal.act) };
}

/**
 * Verify every ballot against the closing, proposed or signed, before the attendance list is printed (PAP-2).
 *
 * @param {Context} context
 */
export function verifyVotingEnded(context) {
  return withRereading(context, async (files) => {
    const record = await verifyRecord(files, context);
    const { cancelled, closes } = record.election.inForce;
    if (cancelled) throw new NotDue("CAN-2", "cancelled");
    const act = await closingOf(record);
    if (!act.early && clockOf(context) < closes) throw new NotDue("RMT-10", "too-early", closes);
    await verifyBox(record, act, context);
    return { election: record.facts, act, digest: hex(await signedDigest(act)) };
  });
}

/** @param {ServerFiles} files @param {Context} context @returns {Promise<Proposal>} */
async function proposedMinutes(files, context) {
  const record = await verifyClosedRecord(files, context);
  if (record.log.has("end")) throw new NotDue("ACT-8", "in-force");
  if (files.has(`acts/paper-${record.paperActs.length + 1}.json`)) throw new NotDue("PAP-3", "correction");
  const proposal = await readProposal(record, "minutes", MINUTES_ACT);
  const counted = await verifyOutcome(record, proposal.act, "acts/minutes.json", context);
  verifyNotAhead(proposal.act, record.closing.time, context);
  return { kind: "minutes", ...proposal, ...counted };
}

/**
 * Verify the sealed election as it stands, without its ballots.
 *
 * @param {Context} context
 * @returns {Promise<import("./index.js").ElectionFacts>}
 */
export const verifyElection = (context) => withRereading(context, async (files) => (await verifyRecord(files, context)).facts);

/**
 * Read the closing, proposed or signed, without any ballot.
 *
 * @param {Context} context
 * @returns {Promise<import("./index.js").Preview>}
 */
export function previewBox(context) {
  return withRereading(context, async (files) => {
    const record = await readRecord(files, context);
    const closing = await closingFacts(record, await closingOf(record));
    return { election: record.facts, closing, root: record.closed?.root, ...(await estimateBallots(record, context)) };
  });
}

/** @param {VerifiedRecord} record @param {import("./kinds.js").Closing} act It passed `verifyClosingAct`. @returns {Promise<import("./index.js").ClosingFacts>} */
const closingFacts = async (record, act) => ({
  fingerprint: await boxFingerprint(record.election.id, act.ballots),
  digest: hex(await signedDigest(act)),
  time: act.time,
  early: act.early,
  signers: act.signatures.map(({ trustee }) => trustee),
  checkReceipts: receiptChecker(record),
  trackingCodes: () => trackingCodes(record),
});

/**
 * Verify the closed box, and compute its sums (RMT-10). Ballots that `verifyProposal` verified are not read again.
 *
 * @param {Context} context
 * @returns {Promise<import("./index.js").Closed>}
 */
export function verifyClosing(context) {
  return withRereading(context, async (files) => {
    const record = await verifyClosedRecord(files, context);
    const { facts: election, closed: { size, root } } = record; // prettier-ignore
    const { box, totals } = await verifyBox(record, record.closing, context);
    verifyCosigned(record);
    const sums = (await computeSums(record, totals, context)).filter((sum) => sum.ballots > 0);
    const closing = await closingFacts(record, record.closing);
    return { election, electionId: record.election.id, size, root, box, closing, sums, marks: record.closing.marks };
  });
}

/**
 * Verify that a quorum has adopted the minutes of a correct count, before a trustee destroys their share (KEY-12).
 *
 * @param {Context} context
 */
export function verifyAdoption(context) {
  return withRereading(context, async (files) => {
    const record = await verifyClosedRecord(files, context);
    if (!files.has("record/minutes.json") && !record.log.has("end")) throw new NotDue("MIN-2", "not-closed");
    return verifyAdoptedMinutes(record, context);
  });
}

/** Spec: MIN-2, ACT-8, ACT-11. @param {ClosedRecord} record @param {Context} context */
export async function verifyAdoptedMinutes(record, context) {
  const name = "record/minutes.json";
  const { document: act } = await record.files.read(name, MINUTES_ACT);
  await checking(name, () => verifyBureau(record.election.keys, act));
  ensure(!record.withdrawn.has(await withdrawalOf("minutes", act)), "ACT-11", name);
  return { election: record.facts, act, isEnded: record.log.has("end"), ...(await verifyOutcome(record, act, name, context)) };
}

/**
 * Verify how the election has ended, before a trustee destroys their share (KEY-12). `abandoned` is the organiser's word alone.
 *
 * @param {Context} context
 * @returns {Promise<{ election: import("./index.js").ElectionFacts } & ({ ending: "cancelled" | "abandoned", reason: string }
 *   | { ending: "adopted" } & Awaited<ReturnType<typeof verifyAdoption>>)>}
 */
export async function verifyEnding(context) {
  const { facts: election, abandoned, log } = await withRereading(context, (files) => verifyRecord(files, context));
  const { cancelled, closes } = election.inForce;
  if (cancelled) return { election, ending: "cancelled", reason: cancelled };
  if (abandoned && !log.has("result") && clockOf(context) >= closes) return { election, ending: "abandoned", reason: abandoned };
  return { ending: "adopted", ...(await verifyAdoption(context)) };
}

/** @param {ServerFiles} files @param {Context} context */
export async function verifyRecord(files, context) {
  const record = await readRecord(files, context);
  await verifyKey(files, context, record);
  return record;
}

/** @param {ServerFiles} files @param {Context} context @returns {Promise<ClosedRecord>} */
async function verifyClosedRecord(files, context) {
  const record = await verifyRecord(files, context);
  const { opening, closing, closed } = record;
  if (!opening || !closing || !closed) throw new NotDue("END-1", "not-closed");
  return { ...record, opening, closing, closed };
}

/**
 * Read a proposal that has not been withdrawn. Its signatures so far do not matter: they are no part of what is signed.
 *
 * @template {object} T
 * @param {VerifiedRecord} record
 * @param {string} name
 * @param {import("../../src/documents.js").Kind<T>} kind
 */
async function readProposal({ files, withdrawn, facts }, name, kind) {
  if (facts.inForce.cancelled) throw new NotDue("CAN-2", "cancelled");
  const { document: act } = await files.read(`acts/${name}.json`, kind);
  if (withdrawn.has(await withdrawalOf(name, act))) throw new NotDue("ACT-11", "no-proposal");
  return { name, act, digest: await signedDigest(act), election: facts };
}

/**
 * Verify every ballot, and compare them with the closing's marks.
 *
 * @param {VerifiedRecord} record
 * @param {import("./kinds.js").Closing} closing It passed `verifyClosingAct`.
 * @param {Context} context
 */
export async function verifyBox(record, closing, context) {
  const totals = await verifyBallots(record, context);
  verifyMarks(record, closing, totals);
  const contests = record.countings.map((counting) => ({
    contest: counting.contest.id,
    registered: counting.voters,
    ballots: total(marksOf(closing, counting).map((marks) => marks.voters)),
    weight: total(marksOf(closing, counting).map((marks) => marks.weight)),
    withheld: groupsOfContest(record.manifest, counting, totals).length === 0,
    fewest: fewestOpened(record.manifest, counting, totals),
  }));
  return { totals, box: { contests } };
}

/**
 * Verify the ballots, the count and the minutes that an act adopts.
 *
 * @param {ClosedRecord} record
 * @param {import("./kinds.js").MinutesAct} act
 * @param {string} name Of its file.
 * @param {Context} context
 */
async function verifyOutcome(record, act, name, context) {
  await verifyOnlyBox({ election: record.facts, root: record.closed.root }, context.memory);
  const { box, totals } = await verifyBox(record, record.closing, context);
  verifyCosigned(record);
  const count = await verifyCount(record, record.closed, await computeSums(record, totals, context), context);
  const { stated, disagreements } = await verifyMinutes(record, count, act, name);
  return { box, results: count.results, stated, disagreements, drawings: await readTieDrawings(record, stated) };
}

/** Spec: ACT-6. @param {ClosedRecord} record */
function verifyCosigned({ closed, manifest }) {
  if (closed.cosignatures < manifest.witness_quorum) throw new NotDue("ACT-6", "awaits-witnesses");
}

/** Spec: ACT-12. @param {{ time: number }} act @param {number} known A time of the record that it may state. @param {Context} context */
function verifyNotAhead({ time }, known, context) {
  if (time > Math.max(known, clockOf(context)) + MAX_CLOCK_SKEW) throw new NotDue("ACT-12", "dated-ahead", time);
}

/** Spec: AMD-1. @param {{ act: import("../../src/kinds.js").Amendment, election: import("./index.js").ElectionFacts }} proposal @param {Context} context */
export function verifyNotLapsed({ act: { change }, election }, context) {
  const lapses = change.what === "hours" ? Math.min(election.inForce.closes, change.closes) : Infinity;
  if (clockOf(context) >= lapses) throw new NotDue("AMD-1", "too-late", lapses);
}
