// SPDX-License-Identifier: Apache-2.0
// The published count: sums, decryption shares and openings (SUM-3, SHR, OPN, RES; steps 10 to 12 of verifying.md).

import { base64url, equal, readBase64url, readNumber, writeNumber } from "../../src/bytes.js";
import { canonicalBytes } from "../../src/documents.js";
import { isPreferential, isRanked, questionsOf, scaleOf } from "../../src/questions.js";
import { split } from "../keys/work.js";
import { AT_ONCE, digestOf, mapBounded } from "./files.js";
import { RESULT, isSame, total } from "./kinds.js";
import { ensure } from "./outcomes.js";
import { belongsTo } from "./setup.js";
import { ShareBatch } from "./shares.js";
import { sumNames } from "./sums.js";

/** @typedef {import("./index.js").Context} Context */
/** @typedef {import("./index.js").ContestResult} ContestResult */
/** @typedef {import("./index.js").Sum} Sum */
/** @typedef {import("./manifest.js").Counting} Counting */
/** @typedef {import("./record.js").VerifiedRecord} VerifiedRecord */
/** @typedef {{ size: number, root: Uint8Array }} Checkpoint */

/** A batch of the shares of more sums would gain little, and a reload would lose more. */
const SUMS_PER_BATCH = 32;

/**
 * Verify the count of a closed record against sums that were computed here.
 *
 * @param {VerifiedRecord} record
 * @param {Checkpoint} closed
 * @param {Sum[]} sums All of them.
 * @param {Context} context
 * @returns {Promise<{ results: ContestResult[], machines: Map<string, string> }>} `machines` says, for each trustee who
 *   decrypted, on what kind of machine (SHR-7).
 */
export async function verifyCount(record, closed, sums, context) {
  const { files, log, countings } = record;
  await verifyPublishedSums(record, closed, sums);
  ensure(isSame(files.below("record/results/"), namesIn("results", sums)), "RES-1", "record/results");
  const opened = new Set(sums.filter((sum) => sum.ballots > 0).map((sum) => sum.name));
  for (const name of files.below("record/shares/")) ensure(opened.has(name.split("/")[2]), "SHR-1", name);

  let done = 0;
  /** @param {Sum[]} part */
  const verifyPart = async (part) => {
    const batch = new ShareBatch(record, closed, context);
    const found = [];
    try {
      for (const sum of part) {
        const counting = /** @type {Counting} */ (countings.find(({ contest }) => contest.id === sum.contest));
        found.push({ shares: await batch.add(sum), result: await verifyResult(record, counting, sum, context) });
        context.onProgress?.({ step: "count", done: ++done, total: sums.length });
      }
    } finally {
      // Also after a fault: a wrong proof that was read before it is the first fault, and so the one to name.
      await batch.verify();
    }
    return found;
  };
  const parts = split(sums, Math.max(context.pool.size, Math.ceil(sums.length / SUMS_PER_BATCH)));
  const verified = (await mapBounded(parts, context.pool.size, verifyPart)).flat();
  const shares = verified.flatMap((found) => found.shares);
  verifyLogged(log, "share", shares);
  verifyLogged(log, "result", verified.map((found) => found.result));
  /** @type {Map<string, string>} */
  const machines = new Map();
  for (const { trustee, machine } of shares) if (machines.get(trustee) !== "common") machines.set(trustee, machine);
  const counters = new Map(sums.map((sum, i) => [sum.name, verified[i].result.counters]));
  return { results: countings.map((counting) => resultOf(counting, sums, counters)), machines };
}

/** @param {string} folder @param {Sum[]} sums */
const namesIn = (folder, sums) => sums.map((sum) => `record/${folder}/${sum.name}.json`).sort();

/** Spec: REC-3. @param {import("./log.js").Log} log @param {string} kind @param {{ digest: string }[]} published */
function verifyLogged(log, kind, published) {
  const [logged, present] = [log.ofKind(kind), published].map((items) => items.map(({ digest }) => digest).sort());
  ensure(isSame(logged, present), "REC-3", `record/${kind}s`);
}

/** Spec: SUM-3, REC-3. @param {VerifiedRecord} record @param {Checkpoint} closed @param {Sum[]} sums All of them. */
export async function verifyPublishedSums(record, closed, sums) {
  ensure(isSame(record.files.below("record/sums/"), namesIn("sums", sums)), "SUM-3", "record/sums");
  verifyLogged(record.log, "sum", await mapBounded(sums, AT_ONCE, (sum) => verifyPublishedSum(record, closed, sum)));
}

/** @param {VerifiedRecord} record @param {Checkpoint} closed @param {Sum} sum */
async function verifyPublishedSum({ files, election }, closed, { name: unit, ciphertext, ...fields }) {
  const name = `record/sums/${unit}.json`;
  const expected = canonicalBytes({
    type: "evote/sum", election: base64url(election.id), closing_size: closed.size, closing_root: base64url(closed.root),
    unit, ...fields, ciphertext: base64url(writeNumber(ciphertext, election.key.ciphertextBytes)),
  }); // prettier-ignore
  ensure(equal(await files.bytes(name, 1 << 20), expected), "SUM-3", name);
  return { digest: await digestOf(expected) };
}

/**
 * Check the opening of a sum, and return its counters.
 *
 * Spec: RES-1, RES-2, OPN-1 to OPN-4
 *
 * @param {VerifiedRecord} record
 * @param {Counting} counting
 * @param {Sum} sum
 * @param {Context} context
 */
export async function verifyResult(record, { plan }, sum, { pool, signal }) {
  const [{ key }, name] = [record.election, `record/results/${sum.name}.json`];
  const { document: result, digest } = await record.files.read(name, RESULT);
  const isOfSum = result.version === sum.version && result.contest === sum.contest && result.unit === sum.name;
  ensure(isOfSum && belongsTo(record, result), "RES-1", name);
  const numbers = [result.value, result.nonce].map(readBase64url);
  ensure(numbers.every((bytes) => bytes.length === key.bits / 8), "PAR-3", name);
  const [value, nonce] = numbers.map(readNumber);
  ensure(nonce < key.n && key.isUnit(nonce), "OPN-1", name);
  const { labels } = plan.sums[sumNames(plan, sum.units[0]).indexOf(sum.name)];
  ensure(value >> BigInt(plan.digitBits * labels.length) === 0n, "OPN-3", name);
  const digits = labels.map((_, i) => Number(BigInt.asUintN(plan.digitBits, value >> BigInt(plan.digitBits * i))));
  ensure(sum.version === 2 || total(digits) === sum.weight, "OPN-4", name);
  const mask = await pool.run("maskOf", [nonce, key.n], { signal });
  ensure((key.messagePower(value) * mask) % key.square === sum.ciphertext, "OPN-2", name);
  ensure(isSame(digits, result.counts), "RES-2", name);
  return { digest, counters: labels.map((label, i) => ({ label, count: digits[i] })) };
}

/** @typedef {{ label: import("../../src/questions.js").Label, count: number }} Counter */

/**
 * Check each group's counts, and add them up.
 *
 * Spec: OPN-4, RES-4
 *
 * @param {Counting} counting
 * @param {Sum[]} sums
 * @param {Map<string, Counter[]>} counters By the name of the sum.
 * @returns {ContestResult}
 */
export function resultOf({ contest, plan }, sums, counters) {
  const questions = questionsOf(contest);
  const groups = sums.filter((sum) => sum.contest === contest.id && sum.name === sum.units[0]);
  const countersOf = (/** @type {Sum} */ group) => sumNames(plan, group.name).flatMap((name) => counters.get(name) ?? []);
  for (const group of groups) {
    ensure(group.weight < 2 ** plan.digitBits, "OPN-4", group.name);
    for (const [q, counts] of countsOf(questions, countersOf(group)).entries()) ensure(addsUp(questions[q], counts, group.weight), "OPN-4", group.name);
  }
  const withheld = groups.length === 0;
  const weight = total(groups.map((group) => group.weight));
  return { contest: contest.id, withheld, weight, questions: withheld ? [] : countsOf(questions, groups.flatMap(countersOf)) };
}

/**
 * Return whether lawful ballots of this total weight could give these counts.
 *
 * Spec: OPN-4, RNK-5
 *
 * @param {import("../../src/kinds.js").Question} question
 * @param {ContestResult["questions"][0]} counts
 * @param {number} weight
 */
export function addsUp(question, { blank, votes, struck, table }, weight) {
  const valid = weight - blank;
  if (table) return table.every((row, i) => (isRanked(question) ? row.every((count, j) => count + table[j][i] <= valid) : total(row) === valid));
  const [least, most] = [question.least, question.most].map(BigInt);
  const marks = votes.reduce((sum, count) => sum + BigInt(count), most * BigInt(blank));
  const strikesFit = struck.every((names, option) => names.every((count) => count <= votes[option]));
  return least * BigInt(weight) <= marks && marks <= most * BigInt(weight) && strikesFit;
}

/**
 * Return the counts of each question. Counters that count nothing are left out (QST-13).
 *
 * @param {import("../../src/kinds.js").Question[]} questions
 * @param {Counter[]} counters
 * @returns {ContestResult["questions"]}
 */
export function countsOf(questions, counters) {
  const counts = questions.map((question) => {
    const { id, options, strike } = question;
    const columns = isRanked(question) ? options : scaleOf(question);
    return {
      question: id,
      blank: 0,
      votes: options.map(() => 0),
      struck: strike ? options.map((option) => option.candidates.map(() => 0)) : [],
      ...(isPreferential(question) && { table: options.map(() => columns.map(() => 0)) }),
    };
  });
  for (const { label, count } of counters.filter((counter) => counter.label.length > 0)) {
    const [q, option, column] = label;
    if (label.length === 3) (counts[q].table ?? counts[q].struck)[option - 1][column] += count;
    else if (option === 0) counts[q].blank += count;
    else counts[q].votes[option - 1] += count;
  }
  return counts.map((counted) => ({ ...counted, votes: counted.table?.map(total) ?? counted.votes }));
}
