// SPDX-License-Identifier: Apache-2.0
// The rules of the opening and the closing, whether proposed or in force (ACT-2 to ACT-4, ACT-9, ACT-10, WGT-3).

import { base64url, hex, readBase64url, u64be } from "../../src/bytes.js";
import { canonicalBytes } from "../../src/documents.js";
import { verifySignature } from "../../src/ed25519.js";
import { framedDigest } from "../../src/hashes.js";
import { isSame, total } from "./kinds.js";
import { canWeigh, weightsAddUp } from "./manifest.js";
import { ensure } from "./outcomes.js";
import { belongsTo } from "./setup.js";

/** @typedef {import("./kinds.js").Closing} Closing */
/** @typedef {import("./kinds.js").Opening} Opening */
/** @typedef {import("./setup.js").Setup} Setup */

const HOUR = 3600;

/** Return the 32 bytes that trustees sign (ACT-8). @param {object} act */
export const signedDigest = (act) => framedDigest("evote/v1/act", [canonicalBytes({ ...act, signatures: [] })]);

/** Return the detail of an event that withdraws this act (ACT-11). @param {string} name Of its proposal. @param {object} act */
export const withdrawalOf = async (name, act) => `Act ${name}, ${hex(await signedDigest(act)).slice(0, 16)}.`;

/** Spec: RMT-11. @param {Uint8Array} election Its id. @param {Closing["ballots"]} ballots */
export const boxFingerprint = async (election, { size, root }) =>
  hex(await framedDigest("evote/v1/box", [election, u64be(size), readBase64url(root)]));

/**
 * @param {Setup} setup
 * @param {Opening} act An opening or a closing.
 * @param {number} due The time before which it is early.
 * @param {string} rule
 * @param {string} name Of its file.
 */
async function verifyRegisterAct(setup, act, due, rule, name) {
  const message = await framedDigest("evote/v1/register-act", [canonicalBytes({ ...act, signatures: [], register_signature: "" })]);
  ensure(await verifySignature(setup.election.noteKeys[2].publicKey, message, readBase64url(act.register_signature)), rule, name);
  ensure(belongsTo(setup, act) && act.early === act.time < due && (!act.early || setup.manifest.mode === "TEST"), rule, name);
}

/**
 * Check an opening against the hours in force, apart from the bureau's signatures.
 *
 * @param {Setup} setup
 * @param {Opening} act
 * @param {string} name Of its file.
 */
export async function verifyOpening(setup, act, name) {
  await verifyRegisterAct(setup, act, setup.manifest.timetable.opens, "ACT-2", name);
  ensure(act.time <= setup.election.inForce.graceEnds, "ACT-2", name);
}

/**
 * Check a closing against the hours in force and the log, apart from the bureau's signatures and `verifyMarks`.
 *
 * @param {Setup} setup
 * @param {import("./log.js").Log} log
 * @param {Opening} opening
 * @param {Closing} act
 * @param {string} name Of its file.
 */
export async function verifyClosingAct(setup, log, opening, act, name) {
  const { manifest } = setup;
  await verifyRegisterAct(setup, act, setup.election.inForce.closes, "ACT-3", name);
  ensure(act.version === Math.min(2, manifest.version) && act.time >= opening.time, "ACT-3", name);
  ensure(isSame(act.marks.map((marks) => marks.unit), manifest.roll.map((roll) => roll.unit)), "ACT-3", name);
  verifyTurnout(setup, opening, act, name);
  const size = log.sizeAt("ballot");
  ensure(act.ballots.size === size && act.ballots.root === base64url(await log.rootAt(size)), "ACT-10", name);
}

/** Return whether the marked voters can be some of the roll's. @param {import("./kinds.js").Commitment} marks @param {import("./kinds.js").Commitment} roll */
function fitsRoll(marks, roll) {
  const sealed = new Map(roll.weights?.map((item) => [item.weight, item.voters]));
  const haveWeights = (marks.weights ?? []).every((item) => item.voters <= (sealed.get(item.weight) ?? 0));
  return haveWeights && canWeigh(marks.voters, marks.weight) && canWeigh(roll.voters - marks.voters, roll.weight - marks.weight);
}

/** Return the closing's marks in the units of a contest. @param {Closing} act @param {import("./manifest.js").Counting} counting */
export const marksOf = (act, { units }) => act.marks.filter((marks) => units.some((unit) => unit.id === marks.unit));

/** Spec: ACT-9, PRX-4. @param {Setup} setup @param {Opening} opening @param {Closing} act @param {string} name */
function verifyTurnout({ manifest, countings, election }, opening, act, name) {
  ensure(isSame(act.turnout.map((turnout) => turnout.contest), manifest.contests.map((contest) => contest.id)), "ACT-9", name);
  const hourOf = (/** @type {number} */ time) => time - (time % HOUR);
  const [first, last] = [hourOf(opening.time), hourOf(Math.min(act.time, election.inForce.graceEnds)) + HOUR];
  for (const [i, { contest, cells, represented }] of act.turnout.entries()) {
    const contiguous = cells.every((cell, j) => cell.start === (j ? cells[j - 1].end : first) && cell.start < cell.end);
    ensure(contiguous && cells[cells.length - 1].end === last, "ACT-9", contest);
    ensure(cells.length === 1 || cells.every((cell) => cell.voters >= manifest.counting.minimum), "ACT-9", contest);
    const marked = total(marksOf(act, countings[i]).map((marks) => marks.voters));
    ensure(total(cells.map((cell) => cell.voters)) === marked, "ACT-9", contest);
    const [limit, byProxy] = [manifest.proxy_limit ?? 0, represented ?? 0];
    const possible = Math.min(marked, limit * (countings[i].voters - byProxy));
    ensure((represented === undefined) === (limit === 0) && byProxy <= possible, "PRX-4", contest);
  }
}

/**
 * Check that every unit's attendance marks fit its roll, and that it has as many ballots, of the same weights.
 *
 * Spec: ACT-3, ACT-4, WGT-3
 *
 * @param {Setup} setup
 * @param {Closing} act It passed `verifyClosingAct`.
 * @param {Map<string, import("./ballots.js").UnitTotal>} totals
 */
export function verifyMarks({ manifest }, act, totals) {
  for (const [i, marks] of act.marks.entries()) {
    const { unit, voters, weight, weights = [] } = marks;
    ensure(weightsAddUp(marks) && fitsRoll(marks, manifest.roll[i]), "ACT-3", unit);
    const cast = totals.get(unit);
    ensure(cast?.ballots === voters && cast.weight === weight, "ACT-4", unit);
    ensure(weights.every((item) => cast.byWeight.get(item.weight) === item.voters), "WGT-3", unit);
  }
}

/**
 * Check that every unit's ballots could be those of its roll, in a vote that was never closed.
 *
 * Spec: ACT-4
 *
 * @param {Setup} setup
 * @param {Map<string, import("./ballots.js").UnitTotal>} totals
 */
export function verifyBallotsFitRoll({ manifest }, totals) {
  for (const roll of manifest.roll) {
    const cast = /** @type {import("./ballots.js").UnitTotal} */ (totals.get(roll.unit));
    const weights = roll.weights && [...cast.byWeight].map(([weight, voters]) => ({ weight, voters }));
    ensure(fitsRoll({ ...roll, voters: cast.ballots, weight: cast.weight, weights }, roll), "ACT-4", roll.unit);
  }
}
