// SPDX-License-Identifier: Apache-2.0
// Verifying a record apart from its ballots and its count: log, acts in force, files and operations (steps 5 and 7 to 9 of
// verifying.md).

import { base64url, equal, hex, readBase64url } from "../../src/bytes.js";
import { applyAmendment, verifyBureau } from "../../src/election.js";
import { sha256 } from "../../src/hashes.js";
import { AMENDMENT } from "../../src/kinds.js";
import { questionsOf } from "../../src/questions.js";
import { signedDigest, verifyClosingAct, verifyOpening, withdrawalOf } from "./acts.js";
import { AT_ONCE, MAX_FILE_BYTES, digestOf, mapBounded } from "./files.js";
import { CLOSING, EVENT, OPENING, PAPER_ACT } from "./kinds.js";
import { readCosigned, readLog } from "./log.js";
import { followElection, followLog } from "./memory.js";
import { NotDue, Unchecked, checking, ensure } from "./outcomes.js";
import { verifyPaperAct } from "./paper.js";
import { verifyOnce } from "./saved-work.js";
import { belongsTo, keysDigestOf, readSetup } from "./setup.js";
import { sumNames } from "./sums.js";

/** @typedef {import("./index.js").Context} Context */
/** @typedef {import("./files.js").ServerFiles} ServerFiles */
/** @typedef {import("./log.js").Log} Log */
/** @typedef {import("./setup.js").Setup} Setup */

/**
 * A departure from the plan, as the minutes list it, with the contests that it concerns (AMD-5).
 *
 * @typedef {{ incident: { what: string, number: number, time: number, reason: string }, contests: string[] }} Incident
 */

/**
 * @typedef {object} ActsInForce
 * @property {import("./kinds.js").Opening} [opening]
 * @property {import("./kinds.js").Closing} [closing] Its marks are still to be checked by `verifyMarks`.
 * @property {import("./kinds.js").PaperAct[]} paperActs
 * @property {Incident[]} incidents
 * @property {Map<string, number>} indices The index of each act's entry, by the detail that would withdraw it.
 * @property {Set<string>} recorded The digests that trustees signed for them, in hexadecimal.
 * @property {number[]} closesAtEvent The closing time in force at each event.
 */

/**
 * @typedef {Setup & ActsInForce & {
 *   files: ServerFiles,
 *   log: Log,
 *   facts: import("./index.js").ElectionFacts,
 *   withdrawn: Set<string>,
 *   abandoned: string,
 *   closed?: { size: number, root: Uint8Array, cosignatures: number },
 * }} VerifiedRecord `closed` is the closing checkpoint.
 */

const README_DIGEST = "fb2e4b94c786d8786249e4d5832965bd813c334218cecf3405dd111d27a5451e";
const NUMBERED = /^(amendments\/([1-9][0-9]?|100)|events\/([1-9][0-9]{0,4}|100000))\.json$/;
const OF_COUNT = /^record\/(shares|results|seats|lots|minutes|destroyed|end)[/.]/;
const AFTER_PAPER = ["sum", "share", "result", "end"];
const MAX_PAPER_ACTS = 10;
const OF_LOG = /^(tile\/(entries|[0-9])|ballots)\/(x[0-9]{3}\/)*[0-9]{3}(\.p\/[0-9]{1,3})?$/;

/**
 * Verify the record, apart from `verifyKey`, `verifyBallots` and the count.
 *
 * @param {ServerFiles} files
 * @param {Context} context
 * @returns {Promise<VerifiedRecord>}
 */
export async function readRecord(files, context) {
  if (files.below("record/").length === 0) throw new NotDue("ACT-1", "no-proposal");
  const { memory, onProgress } = context;
  const setup = await readSetup(files, context, false);
  const { election, seal, witnesses } = setup;
  const log = await readLog(files, election.logKey, witnesses, (done, total) => onProgress?.({ step: "log", done, total }));
  ensure(log.entries[0]?.digest === base64url(election.id), "REC-3", "record/seal.json");

  const [id, sealDigest, keysDigest] = [hex(election.id), hex(await signedDigest(seal)), keysDigestOf(setup)];
  const supersedes = seal.supersedes.map((former) => hex(readBase64url(former)));
  const { mode } = election.keys;
  await followElection(memory, { keys: hex(keysDigest), id, seal: sealDigest, mode, supersedes, opened: log.has("open") });
  const { remembered, goesBack } = await followLog(memory, id, log, context.toCancel);

  const acts = await verifyActs(files, setup, log);
  if (election.inForce.cancelled) verifyCancelled(files, log);
  const { withdrawn, abandoned } = await verifyEvents(files, log, acts, id);
  await verifyFiles(files, setup, log, context);
  const closed = acts.closing && (await readClosingCheckpoint(files, setup, log));
  const { manifest, keys, inForce } = election;
  return { ...setup, ...acts, files, log, withdrawn, abandoned, closed, facts: { id, seal, sealDigest, manifest, keys, keysDigest, inForce, paperActs: acts.paperActs, recorded: acts.recorded, remembered, goesBack } };
}

/**
 * Check the acts in the order of the log, each against the hours then in force, and apply the amendments to `setup.election`.
 *
 * Spec: ACT-2, ACT-3, ACT-7, ACT-8, AMD, BRD-9, PAP-3, PAP-4, REC-3
 *
 * @param {ServerFiles} files
 * @param {Setup} setup
 * @param {Log} log
 */
async function verifyActs(files, setup, log) {
  const { election, manifest, seal } = setup;
  const everyContest = manifest.contests.map((contest) => contest.id);
  const resealing = { incident: { what: "resealed", number: 0, time: 0, reason: seal.reason }, contests: everyContest };
  /** @type {ActsInForce} */
  const acts = { paperActs: [], incidents: seal.supersedes.length ? [resealing] : [], indices: new Map(), recorded: new Set(), closesAtEvent: [] };
  /**
   * @template {{ signatures: import("../../src/kinds.js").ActSignature[] }} T
   * @param {number} index @param {string} proposal @param {string} name @param {import("../../src/documents.js").Kind<T>} kind
   */
  const readAct = async (index, proposal, name, kind) => {
    const [isAmendment, isPaper] = ["amend", "paper"].map((numbered) => log.entries[index].kind === numbered);
    const { document: act, digest } = await files.read(name, kind, isAmendment ? "ACT-7" : "REC-2");
    ensure(digest === log.entries[index].digest, isAmendment ? "ACT-7" : isPaper ? "PAP-3" : "REC-3", name);
    await checking(name, () => verifyBureau(election.keys, act));
    acts.indices.set(await withdrawalOf(proposal, act), index);
    acts.recorded.add(hex(await signedDigest(act)));
    return act;
  };
  const kindsSoFar = new Set();
  for (const [index, { kind, digest }] of log.entries.entries()) {
    kindsSoFar.add(kind);
    if (kind === "event") {
      acts.closesAtEvent.push(election.inForce.closes);
    } else if (kind === "open") {
      acts.opening = await readAct(index, "open", "record/open.json", OPENING);
      await verifyOpening(setup, acts.opening, "record/open.json");
    } else if (kind === "close" && acts.opening) {
      acts.closing = await readAct(index, "close", "record/close.json", CLOSING);
      await verifyClosingAct(setup, log, acts.opening, acts.closing, "record/close.json");
    } else if (kind === "paper" && acts.closing) {
      const number = acts.paperActs.length + 1;
      const name = `record/paper/${number}.json`;
      ensure(manifest.paper, "REC-1", name);
      files.size(name, "PAP-3");
      const act = await readAct(index, `paper-${number}`, name, PAPER_ACT);
      await verifyPaperAct(setup, acts.closing, act, number, name);
      acts.paperActs.push(act);
    } else if (AFTER_PAPER.includes(kind)) {
      ensure(!manifest.paper || kindsSoFar.has("paper"), "BRD-9", `entry ${index}`);
    } else if (kind === "amend") {
      const { inForce } = election;
      const [number, { suspended }] = [inForce.amendments.length + 1, inForce];
      const name = `record/amendments/${number}.json`;
      const act = await readAct(index, `amend-${number}`, name, AMENDMENT);
      const deadline = deadlineOf(act);
      ensure(!kindsSoFar.has(deadline.kind), deadline.rule, name);
      await verifyAmendment(setup, inForce, act, name);
      inForce.amendments.push(`evote/amend/v1 ${digest}\n`);
      const changed = everyContest.filter((contest) => suspended.includes(contest) !== inForce.suspended.includes(contest));
      const incident = { what: act.change.what, number, time: act.time, reason: act.reason };
      if (!acts.closing) acts.incidents.push({ incident, contests: "contests" in act.change ? changed : everyContest });
    }
  }
  return acts;
}

/** Return the kind of entry after which an amendment comes too late, and the rule that says so. @param {import("../../src/kinds.js").Amendment} act */
export function deadlineOf({ change: { what } }) {
  if (what === "cancel") return { kind: "share", rule: "CAN-2" };
  return { kind: what === "reference-key" || what === "software" ? "result" : "close", rule: "AMD-4" };
}

/** Spec: CAN-2. @param {ServerFiles} files @param {Log} log Its last amendment is a cancellation. */
function verifyCancelled(files, log) {
  ensure(!log.has("result") && !log.has("paper") && log.entries.slice(log.sizeAt("amend")).every(({ kind }) => kind === "event"), "CAN-2", "record/checkpoint");
  for (const name of files.below("record/")) ensure(!OF_COUNT.test(name), "CAN-2", name);
}

/**
 * Check that an amendment is the next of this election and that its change is allowed, and make that change.
 *
 * @param {Setup} setup
 * @param {import("../../src/election.js").InForce} inForce Modified in place.
 * @param {import("../../src/kinds.js").Amendment} act
 * @param {string} name Of its file.
 */
export async function verifyAmendment(setup, inForce, act, name) {
  ensure(belongsTo(setup, act) && act.number === inForce.amendments.length + 1, "ACT-7", name);
  await checking(name, () => applyAmendment(inForce, act, setup.election.manifest, setup.election.noteKeys));
}

/**
 * Check the chain of operations, and that no act in force had been withdrawn. Return the details of all withdrawals, and
 * the reason for which the organiser declared the vote abandoned, or "".
 *
 * Spec: EVT-1, ACT-11, CAN-5
 *
 * @param {ServerFiles} files
 * @param {Log} log
 * @param {ActsInForce} acts
 * @param {string} id Of the election. The events of an earlier seal stay in the chain.
 */
async function verifyEvents(files, log, { indices, closesAtEvent }, id) {
  const entries = log.ofKind("event");
  const nameOf = (/** @type {number} */ i) => `record/events/${i + 1}.json`;
  const events = await mapBounded(entries, AT_ONCE, (_, i) => files.read(nameOf(i), EVENT, "EVT-1"));
  /** @type {Set<string>} */
  const withdrawn = new Set();
  const counted = log.entries.findIndex(({ kind }) => kind === "share" || kind === "result");
  let abandoned = "";
  let last = { digest: base64url(new Uint8Array(32)), time: 0 };
  for (const [i, { document: event, digest }] of events.entries()) {
    const follows = event.number === i + 1 && event.previous === last.digest && event.time >= last.time;
    ensure(follows && digest === entries[i].digest, "EVT-1", nameOf(i));
    last = { digest, time: event.time };
    if (event.operation === "abandoned" && event.detail === `Election ${id.slice(0, 16)}.`) {
      // An event's time is rounded down to the minute.
      ensure(event.reason && event.time + 60 > closesAtEvent[i] && (counted < 0 || counted > entries[i].index), "CAN-5", nameOf(i));
      abandoned = event.reason;
    }
    if (event.operation !== "act-withdrawn") continue;
    ensure((indices.get(event.detail) ?? -1) < entries[i].index, "ACT-11", nameOf(i));
    withdrawn.add(event.detail);
  }
  return { withdrawn, abandoned };
}

/**
 * Check that the record has the files that it must have, and no others.
 *
 * Spec: REC-1, REC-3 to REC-5, BRD-14
 *
 * @param {ServerFiles} files
 * @param {Setup} setup
 * @param {Log} log
 * @param {Context} context
 */
async function verifyFiles(files, setup, log, context) {
  const documents = setup.manifest.contests
    .flatMap(questionsOf)
    .flatMap(({ options, attachment }) => [...options.flatMap((option) => option.professions), ...(attachment ? [attachment] : [])])
    .map(({ file, digest }) => ({ name: `record/professions/${file}`, digest }));
  const allowed = new Set([...allowedFiles(setup), ...documents.map(({ name }) => name)]);
  for (const name of files.below("record/")) {
    const path = name.slice("record/".length);
    ensure(allowed.has(name) || NUMBERED.test(path) || OF_LOG.test(path), /^(tile|ballots)\//.test(path) ? "BRD-14" : "REC-1", name);
  }
  ensure(hex(await sha256(await files.bytes("record/README.txt", 1 << 20))) === README_DIGEST, "REC-5", "record/README.txt");
  for (const { name, digest } of documents) {
    files.size(name, "REC-4");
    const verify = async () => ensure((await digestOf(await files.bytes(name, MAX_FILE_BYTES))) === digest, "REC-4", name);
    await verifyOnce(context, "profession", [hex(setup.election.id), name, digest], verify);
  }
  const bundles = log.bundles().map(({ name }) => name);
  for (const name of bundles) files.size(name, "BRD-12");

  // A writer stores files before it signs the log that names them (BRD-16). Until it has finished there is no verdict.
  const logged = new Set([
    ...log.tiles,
    ...bundles,
    ...["open", "close"].filter((kind) => log.has(kind)).map((kind) => `record/${kind}.json`),
    ...log.ofKind("amend").map((_, i) => `record/amendments/${i + 1}.json`),
    ...log.ofKind("paper").map((_, i) => `record/paper/${i + 1}.json`),
    ...log.ofKind("event").map((_, i) => `record/events/${i + 1}.json`),
  ]);
  const prefixes = ["tile/", "ballots/", "open.json", "close.json", "amendments/", "paper/", "events/"];
  const unlogged = prefixes.flatMap((prefix) => files.below(`record/${prefix}`)).find((name) => !logged.has(name));
  if (unlogged) throw new Unchecked("changed", unlogged);
}

/** Return the files with fixed names that a record of this election may have, apart from professions de foi. @param {Setup} setup */
function allowedFiles({ election: { keys }, manifest, countings }) {
  const trustees = keys.groups.flatMap((group) => group.trustees.map((trustee) => trustee.id));
  const stems = ["seal", "manifest", "keys", "drill", "open", "close", "minutes", "end", ...trustees.map((id) => `destroyed/${id}`)];
  if (keys.ceremony === "distributed") stems.push("circle");
  if (manifest.paper) stems.push(...Array.from({ length: MAX_PAPER_ACTS }, (_, i) => `paper/${i + 1}`));
  for (const { contest, units, plan } of countings) {
    const questions = contest.questions?.map((question) => `${contest.id}.${question.id}`) ?? [contest.id];
    stems.push(`seats/${contest.id}`, `minutes/${contest.id}`, ...questions.map((name) => `lots/${name}`));
    for (const sum of units.flatMap((unit) => sumNames(plan, unit.id)))
      stems.push(`sums/${sum}`, `results/${sum}`, ...trustees.map((id) => `shares/${sum}/${id}`));
  }
  return ["README.txt", "checkpoint", "checkpoints/close", ...stems.map((stem) => `${stem}.json`)].map((path) => `record/${path}`);
}

/** Spec: ACT-5. @param {ServerFiles} files @param {Setup} setup @param {Log} log It holds the closing. */
async function readClosingCheckpoint(files, { election, witnesses }, log) {
  const [name, size] = ["record/checkpoints/close", log.sizeAt("close")];
  if (!files.has(name) && size === log.entries.length) throw new Unchecked("changed", name); // it is written after the entry
  const checkpoint = await readCosigned(files, name, "ACT-5", election.logKey, witnesses);
  ensure(checkpoint.size === size && equal(checkpoint.root, await log.rootAt(size)), "ACT-5", name);
  return checkpoint;
}
