// SPDX-License-Identifier: Apache-2.0
// Amendments and paper acts that a trustee has signed and a record lacks, and the line that says so in the minutes (RMT-24).
//
// A withdrawal is only the server's word: it may have kept a quorum's signatures, and shown the act to the voters. Refusing such a
// record would block honest votes, so the act is made public instead.

import { hex } from "../../src/bytes.js";
import { readDocument } from "../../src/documents.js";
import { AMENDMENT } from "../../src/kinds.js";
import { say, t } from "../page/words.js";
import { signedDigest } from "./acts.js";
import { PAPER_ACT } from "./kinds.js";
import { signedActs } from "./memory.js";
import { deadlineOf } from "./record.js";

/** @typedef {import("./index.js").ElectionFacts} ElectionFacts */
/** @typedef {import("./memory.js").SignedAct} SignedAct */
/**
 * @typedef {SignedAct & { sentence: import("../page/words.js").Phrase, statement: string }} UnrecordedAct `statement` is the
 *   sentence in the election's first language, as a line of the minutes. Python writes the same.
 */

/** @type {Record<string, import("../page/words.js").Phrase>} */
const CHANGES = {
  "reference-key": t("a new key for receipts"),
  hours: t("new hours"),
  software: t("other software"),
  suspend: t("a suspension"),
  resume: t("a resumption"),
  cancel: t("a cancellation"),
};

/** @param {import("../page/words.js").Phrase} phrase @param {ElectionFacts} election */
export const inFirstLanguage = (phrase, { manifest }) => say(phrase, /** @type {any} */ (manifest).languages[0]);

/** @param {ElectionFacts} election @param {string} trustee Their id. */
export const nameOf = ({ keys }, trustee) => keys.groups.flatMap((group) => group.trustees).find(({ id }) => id === trustee)?.name ?? trustee;

/** @param {import("./index.js").Memory} memory @param {ElectionFacts} election @param {string} trustee @returns {Promise<UnrecordedAct[]>} */
export async function findUnrecorded(memory, election, trustee) {
  const lacking = (await signedActs(memory, election, trustee)).filter(({ kind, digest }) => kind !== "minutes" && !election.recorded.has(digest));
  return lacking.map((signed) => {
    const { number, change } = signed.act;
    const act = signed.kind === "amend" ? t("amendment {number} ({change})", { number, change: CHANGES[change.what] }) : t("paper count {number}", { number });
    const values = { name: nameOf(election, trustee), act, digest: signed.digest.slice(0, 16) };
    const sentence = t("{name} signed {act}, which is not in this record (rule RMT-24, act {digest}).", values);
    return { ...signed, sentence, statement: inFirstLanguage(sentence, election) };
  });
}

/** Word the like for a newer key, whose drill the server may have hidden (KEY-16). @param {ElectionFacts} election @param {string} trustee */
export function describeNewerKey(election, trustee) {
  const values = { name: nameOf(election, trustee), id: election.id.slice(0, 16) };
  const sentence = t("{name} tested a newer key for this election, yet the vote was opened under the earlier one (rule KEY-16, election {id}).", values);
  return { sentence, statement: inFirstLanguage(sentence, election) };
}

/**
 * Return whether an act could still enter the record. Its proposal alone will not do, since the server can leave that file there.
 *
 * @param {SignedAct} signed
 * @param {{ kind: string, subject: { election: ElectionFacts }, context: import("./index.js").Context }} duty
 */
export async function isStillProposed({ kind, name, digest, act }, { kind: duty, subject: { election }, context: { source } }) {
  const isNext = act.number === (kind === "paper" ? election.paperActs : election.inForce.amendments).length + 1;
  const isOvertaken = kind === "amend" && deadlineOf(act).kind === "close" && duty !== "amend" && duty !== "cancel";
  if (duty === "minutes" || !isNext || isOvertaken) return false;
  /** @type {import("../../src/documents.js").Kind<any>} */
  const form = kind === "amend" ? AMENDMENT : PAPER_ACT;
  // It may have entered while the ballots were being verified.
  for (const file of [`acts/${name}.json`, `record/${kind === "amend" ? "amendments" : kind}/${act.number}.json`]) {
    try {
      const bytes = await source.read(file, form.limit);
      if (bytes && hex(await signedDigest(readDocument(bytes, form))) === digest) return true;
    } catch {
      // The trustee is then told more, not less.
    }
  }
  return false;
}

/** Return the lines that proposed minutes lack of others which the trustee has signed. @param {import("./index.js").Memory} memory @param {ElectionFacts} election @param {string} trustee @param {string} remarks */
export async function droppedRemarks(memory, election, trustee, remarks) {
  const earlier = (await signedActs(memory, election, trustee)).flatMap(({ kind, act }) => (kind === "minutes" ? act.remarks.split("\n") : []));
  return [...new Set(earlier)].filter((line) => !remarks.includes(line));
}
