// SPDX-License-Identifier: Apache-2.0
// Describes a paper count in the rows of the count sheet, and says what rests on its signatures (PAP-3).

import { expectedSigner } from "../../src/closed-box.js";
import { questionsOf } from "../../src/questions.js";
import { total } from "../verify/kinds.js";
import { isSmallChange } from "../verify/paper.js";
import { contestName, contestOf, digits, row, struckOut, table } from "./describe_election.js";
import { digest, element, facts, h2, h3, notice, p, paper, quoted, strong } from "./dom.js";
import { listed, moment, t } from "./words.js";

/** @typedef {import("../../src/kinds.js").Manifest} Manifest */
/** @typedef {import("../verify/kinds.js").PaperAct} PaperAct */
/** @typedef {import("../verify/paper.js").PaperWarnings} PaperWarnings */
/** @typedef {import("./words.js").Phrase} Phrase */
/** @typedef {{ label: Phrase, of: (count: import("../verify/kinds.js").PaperContest) => number, list?: string }} CountRow `list` is that of a struck name. */

export const CLOSING_DIGEST = t("Fingerprint of the closing");
/** @type {["opened" | "closed", Phrase][]} */
export const HOURS = [
  ["opened", t("Paper voting opened at")],
  ["closed", t("Paper voting closed at")],
];

/** @param {(CountRow | false | undefined)[]} rows */
const present = (rows) => rows.flatMap((one) => one || []);

/** Return the rows of a contest's count sheet under their headings, without those that can only be 0. @param {Manifest} manifest @param {string} id */
export function countSheet(manifest, id) {
  const channels = manifest.paper?.channels ?? [];
  const attendance = present([
    channels.includes("station") && { label: t("Signatures at the polling station"), of: (count) => count.station },
    channels.includes("post") && { label: t("Postal votes marked on the attendance list"), of: (count) => count.post },
    manifest.proxy_limit !== undefined && { label: t("Of all these, votes by proxy"), of: (count) => count.represented ?? 0 },
    channels.includes("post") && { label: t("Postal envelopes set aside unopened"), of: (count) => count.set_aside },
    { label: t("Envelopes and loose ballots in the ballot box"), of: (count) => count.envelopes },
  ]);
  const questions = questionsOf(contestOf(manifest, id)).map((question, q) => ({ title: question.title, strike: question.strike, rows: rowsOfQuestion(question, q) }));
  return [{ title: t("Attendance and envelopes"), strike: false, rows: attendance }, ...questions];
}

/** @param {import("../../src/kinds.js").Question} question @param {number} q Its index. */
function rowsOfQuestion({ least, strike, options }, q) {
  const rows = present([
    least > 0 && { label: t("Blank ballots"), of: (count) => count.questions[q].blank },
    { label: t("Void ballots"), of: (count) => count.questions[q].void },
  ]);
  for (const [i, { name: list, candidates }] of options.entries()) {
    rows.push({ label: list, of: (count) => count.questions[q].votes[i] });
    if (!strike || candidates.length < 2) continue;
    for (const [j, { name }] of candidates.entries()) rows.push({ label: struckOut(name), of: (count) => count.questions[q].struck[i][j], list });
  }
  return rows;
}

/** @param {string} note */
const describeNote = (note) => quoted(t("The committee's note: {note}", { note }));

/** Any note lets these pass, even "Nothing to report". @param {PaperWarnings["differences"][0]} differences */
const describeDifferences = ({ unequal, excess }) =>
  (unequal || excess) &&
  notice(
    "wait",
    unequal && t("Envelopes ({envelopes}) and signatures ({signed}) differ.", unequal),
    excess && t("Voters online ({online}) and on paper ({paper}) outnumber the electors ({electors}).", excess),
    t("Check that the note explains this before you sign."),
  );

/** Everything that a paper act states. @param {Manifest} manifest @param {PaperAct} act @param {PaperWarnings} [warnings] For whoever signs it. */
export const describePaperAct = (manifest, act, warnings) =>
  element(
    "div",
    { class: "paper keep flow", id: "paper-figures" },
    h2(t("The paper count")),
    p(t("This page has checked only that these figures add up. It cannot tell whether they match the papers.")),
    facts([CLOSING_DIGEST, digest(digits(act.closing), "closing-digest")], ...HOURS.map(([hour, label]) => /** @type {[Phrase, Phrase]} */ ([label, moment(act[hour])]))),
    warnings?.early &&
      notice("wait", t("The polling station opened before the online vote was closed, on {closed}. Check the hours, and that nobody voted twice.", { closed: moment(warnings.early.closed) })),
    act.contests.map((count, i) => [
      h3(contestName(manifest, count.contest)),
      ...countSheet(manifest, count.contest).map(({ title, rows }) => table([title, "Total"], rows.map(({ label, of, list }) => row(label, [of(count)], Boolean(list))))),
      warnings && describeDifferences(warnings.differences[i]),
      count.note && notice("wait", describeNote(count.note)),
      count.envelopes > 0 && count.envelopes < manifest.counting.minimum &&
        notice("wait", t("Very few people voted on paper: these figures are published, and may show how they voted.")),
    ]),
  );

/** What an act changes in the one before it. @param {{ manifest: Manifest, paperActs: PaperAct[] }} election @param {PaperAct} act */
export function describeCorrection({ manifest, paperActs }, act) {
  const earlier = paperActs.slice(0, act.number - 1);
  const former = earlier[earlier.length - 1];
  /** @param {Phrase} label @param {Phrase} before @param {Phrase} now */
  const change = (label, before, now) => [p(strong(label)), facts([t("Before"), before], [t("Now"), now])];
  const hours = HOURS.flatMap(([hour, label]) => (former[hour] === act[hour] ? [] : change(label, moment(former[hour]), moment(act[hour]))));
  const contests = act.contests.flatMap((count, i) => {
    const before = former.contests[i];
    const changes = countSheet(manifest, count.contest).flatMap(({ title, rows }) => {
      const changed = rows.filter(({ of }) => of(before) !== of(count));
      const lines = changed.map(({ label, of, list }) => row(list ? t("{label} ({list})", { label, list }) : label, [of(before), of(count)]));
      return lines.length ? [table([title, t("Before"), t("Now")], lines)] : [];
    });
    const note = before.note === count.note ? [] : change(t("The committee's note"), before.note || "–", count.note || "–");
    if (changes.length + note.length === 0) return [];
    const warning =
      isSmallChange(manifest, count, earlier) &&
      notice("wait", t("Two versions of the paper count differ by very few envelopes. Both are published, and comparing them may show how those people voted."));
    return [h3(contestName(manifest, count.contest)), ...changes, ...note, warning];
  });
  return paper(
    h2(t("Correction {number}: what has changed", { number: act.number - 1 })),
    notice("wait", t("The paper count is corrected when the electronic result could already be known."), quoted(t("Reason given: {reason}", { reason: act.reason }))),
    hours.length + contests.length ? [hours, contests] : p(t("Nothing has changed.")),
  );
}

/** @param {import("../verify/index.js").ElectionFacts} election */
export const describeCorrections = (election) => election.paperActs.slice(1).map((act) => describeCorrection(election, act));

/** What is proved of the results, and what is not. @param {import("../verify/index.js").ElectionFacts} election @param {import("../verify/index.js").Box} box */
export function describePaperTrust({ manifest, keys, paperActs }, box) {
  const act = paperActs.at(-1);
  if (!act) return undefined;
  const signers = keys.groups.flatMap((group) => group.trustees).filter(({ id }) => act.signatures.some(({ trustee }) => trustee === id));
  const values = {
    ballots: total(box.contests.map(({ ballots }) => ballots)),
    envelopes: total(act.contests.map(({ envelopes }) => envelopes)),
    names: listed(signers.map(({ name }) => name)),
  };
  const isSigned = signers.length > 0 && expectedSigner({ manifest }) === "trustees";
  const trust = notice(
    "plain",
    strong(t("The votes are verified, except for the paper ballots")),
    t("Electronic ballots: {ballots}. Their count is proved.", values),
    isSigned
      ? t("Paper ballots: {envelopes}. Their figures were signed by {names}, and are added correctly.", values)
      : t("Paper ballots: {envelopes}. Their figures are added correctly, but rest on the organiser's word alone.", values),
    t("This page cannot show that they match the papers, or that nobody voted both online and on paper."),
    isSigned && t("That rests on the trustees' signatures, and on the lists and ballots that the committee keeps."),
  );
  const notes = act.contests.map(({ contest, note }) => note && notice("wait", strong(contestName(manifest, contest)), describeNote(note)));
  return element("div", { id: "paper-trust", class: "flow" }, trust, notes);
}
