// SPDX-License-Identifier: Apache-2.0
// Paper votes: the act with the bureau's figures, and the totals (PAP-3, PAP-4, PAP-6).

import { base64url } from "../../src/bytes.js";
import { questionsOf } from "../../src/questions.js";
import { marksOf, signedDigest } from "./acts.js";
import { isSame, total } from "./kinds.js";
import { hasCandidates } from "./manifest.js";
import { ensure } from "./outcomes.js";
import { belongsTo } from "./setup.js";

/** @typedef {import("./kinds.js").PaperAct} PaperAct */
/** @typedef {import("./kinds.js").PaperContest} PaperContest */

/**
 * Check a paper act against the hours in force and the closing, apart from the bureau's signatures.
 *
 * Spec: PAP-3, PAP-4
 *
 * @param {import("./setup.js").Setup} setup
 * @param {import("./kinds.js").Closing} closing Proposed or in force.
 * @param {PaperAct} act
 * @param {number} number The one that it must have.
 * @param {string} name Of its file.
 */
export async function verifyPaperAct(setup, closing, act, number, name) {
  const { manifest, election: { inForce: { paper } } } = setup; // prettier-ignore
  ensure(paper && belongsTo(setup, act) && act.closing === base64url(await signedDigest(closing)), "PAP-3", name);
  ensure(act.number === number && (act.reason === "") === (number === 1) && act.opened <= act.closed, "PAP-3", name);
  ensure(manifest.mode === "TEST" || act.time >= Math.max(paper.ends, act.closed, closing.time), "PAP-3", name);
  const countings = setup.countings.filter(({ contest }) => hasCandidates(contest));
  ensure(isSame(act.contests.map(({ contest }) => contest), countings.map(({ contest }) => contest.id)), "PAP-4", name);
  const { differences } = paperWarnings(setup, closing, act);
  for (const [i, count] of act.contests.entries()) {
    const { contest, station, post, represented, envelopes } = count;
    const [signatures, questions] = [station + post, questionsOf(countings[i].contest)];
    ensure(paper.channels.includes("station") || station === 0, "PAP-4", contest);
    ensure(paper.channels.includes("post") || post + count.set_aside === 0, "PAP-4", contest);
    ensure((represented === undefined) === (manifest.proxy_limit === undefined) && (represented ?? 0) <= signatures, "PAP-4", contest);
    ensure(count.questions.length === questions.length && questions.every((question, q) => addsUp(question, count.questions[q], envelopes)), "PAP-4", contest);
    const { unequal, excess } = differences[i];
    ensure(!(unequal || excess) || /[^ ]/.test(count.note), "PAP-4", contest);
  }
}

/** @typedef {ReturnType<typeof paperWarnings>} PaperWarnings */

/**
 * Return what is irregular in an act: a station that opened before the closing, and each contest's differences that need a note.
 *
 * @param {import("./setup.js").Setup} setup
 * @param {import("./kinds.js").Closing} closing
 * @param {PaperAct} act
 */
export function paperWarnings({ manifest, countings }, closing, act) {
  const differences = countings.filter(({ contest }) => hasCandidates(contest)).map((counting, i) => {
    const { station, post, envelopes } = act.contests[i];
    const [signed, online] = [station + post, total(marksOf(closing, counting).map((marks) => marks.voters))];
    const [paper, electors] = [Math.max(envelopes, signed), counting.voters];
    return { unequal: envelopes !== signed && { envelopes, signed }, excess: online + paper > electors && { online, paper, electors } };
  });
  return { differences, early: manifest.paper?.channels.includes("station") && act.opened < closing.time && { closed: closing.time } };
}

/**
 * Return whether a contest's envelopes differ from an earlier act's by fewer than the sealed minimum. The difference
 * between the two sets of figures is then a count of those envelopes alone.
 *
 * Spec: PAP-5
 *
 * @param {import("../../src/kinds.js").Manifest} manifest
 * @param {PaperContest} count
 * @param {PaperAct[]} earlier
 */
export function isSmallChange(manifest, count, earlier) {
  const changes = earlier.map((act) => Math.abs(count.envelopes - (paperCountOf(act, count.contest) ?? count).envelopes));
  return changes.some((change) => change > 0 && change < manifest.counting.minimum);
}

/** Return whether so many envelopes could give these figures. @param {import("../../src/kinds.js").Question} question @param {PaperContest["questions"][0]} figures @param {number} envelopes */
function addsUp({ options, least, most, strike }, { blank, void: spoilt, votes, struck }, envelopes) {
  const names = strike ? options.map(({ candidates }) => candidates.length) : [];
  if (votes.length !== options.length || !isSame(struck.map((row) => row.length), names)) return false;
  const valid = envelopes - blank - spoilt;
  const votesFit = votes.every((count) => count <= valid) && least * valid <= total(votes) && total(votes) <= most * valid;
  // A ballot with every name struck out is blank (QST-8).
  const strikesFit = struck.every((row, i) => row.every((count) => count <= votes[i]) && total(row) <= Math.max(0, row.length - 1) * votes[i]);
  return valid >= 0 && (least > 0 || blank === 0) && votesFit && strikesFit;
}

/** Return a contest's figures in an act; a contest without candidates has none. @param {PaperAct | undefined} act @param {string} id */
export const paperCountOf = (act, id) => act?.contests.find(({ contest }) => contest === id);

/**
 * Add paper to a contest's electronic counts. Void ballots count as blank.
 *
 * Spec: PAP-6
 *
 * @param {import("./index.js").ContestResult} result
 * @param {PaperContest} [count]
 * @returns {import("./index.js").ContestResult}
 */
export function addPaper(result, count) {
  if (!count) return result;
  const add = (/** @type {number[]} */ one, /** @type {number[]} */ other) => one.map((figure, i) => figure + other[i]);
  const questions = result.questions.map(({ question, blank, votes, struck }, q) => {
    const paper = count.questions[q];
    return { question, blank: blank + paper.blank + paper.void, votes: add(votes, paper.votes), struck: struck.map((row, i) => add(row, paper.struck[i])) };
  });
  return { ...result, weight: result.weight + count.envelopes, questions };
}
