// SPDX-License-Identifier: Apache-2.0
// The bureau's checks of the voters' keys and signatures, against the issuer's files (ELG-5, ELG-11).

import { readBase64url, readHex } from "../../src/bytes.js";
import { markMessage } from "../../src/credential.js";
import { isUsableKey, verifySignature } from "../../src/ed25519.js";
import { Refused } from "../../src/errors.js";
import { readIssuerFiles } from "./issuer-files.js";
import { total } from "./kinds.js";
import { inTiles } from "./log.js";
import { Unchecked, Wrong, ensure } from "./outcomes.js";
import { readRollFile } from "./roll-file.js";
import { compareRolls } from "./roll.js";

/** @typedef {Pick<import("./index.js").Context, "pool" | "signal" | "onProgress">} Context */
/** @typedef {import("./issuer-files.js").IssuerFiles} IssuerFiles */
/** @typedef {import("./roll.js").SealedLine} Line */

/**
 * @typedef {object} CredentialInputs
 * @property {Pick<import("./index.js").ElectionFacts, "id" | "manifest">} election Verified, and with an issuer.
 * @property {import("./kinds.js").Commitment[]} [marks] Of the verified closing. Without them, only the keys are checked.
 * @property {() => Promise<Uint8Array>} readList Downloads the bureau's list. Untrusted.
 * @property {Uint8Array[]} issuerFiles `keys.csv` and `notes.csv`, which did not come from the server.
 * @property {Uint8Array} [roll] The bureau's own (ATT-10).
 */

/**
 * @typedef {object} CredentialReport
 * @property {number} voters On the roll.
 * @property {number} notes In the issuer's file.
 * @property {boolean} rollCompared
 * @property {number} marks
 * @property {number} replaced Marks made with a replacement letter.
 * @property {number} byProxy
 * @property {string[]} toAsk The voters whose mark was signed with a key that the issuer has replaced.
 */

/**
 * Spec: ELG-5, ELG-11, ATT-8 to ATT-10, WGT-5
 *
 * @param {CredentialInputs} inputs
 * @param {Context} context
 * @returns {Promise<CredentialReport>}
 */
export async function verifyCredentials(inputs, context) {
  const { election, marks, issuerFiles, roll } = inputs;
  // The trustee's files come first: a mistake in them needs no export.
  const files = await readIssuerFiles(issuerFiles, context);
  const ownRoll = roll && readRollFile(election.manifest, roll);
  ensure(files.issuer === election.manifest.issuer, "ELG-5", "issuer", "other-issuer");
  const lines = await fetchList(inputs, context);
  verifyKeys(election.manifest.origin, lines, files);
  const counts = await verifySignatures(election, marks ? lines.filter((line) => line.voted) : [], files, context);
  if (ownRoll) compareRolls(lines, ownRoll);
  const notes = total([...files.notes.values()].map((own) => own.length));
  return { ...counts, voters: votersOf(lines).length, notes, rollCompared: ownRoll !== undefined };
}

/** Fetch the bureau's list, and check it (ATT-8, ATT-9). One damaged download is no verdict (ANS-1). @type {typeof readLines} */
export const fetchList = (inputs, context) => readLines(inputs, context).catch((error) => (error instanceof Wrong ? readLines(inputs, context) : Promise.reject(error)));

/** @param {Pick<CredentialInputs, "election" | "marks" | "readList">} inputs @param {Context} context @returns {Promise<Line[]>} */
async function readLines({ election, marks, readList }, { pool, signal }) {
  const list = await readList().catch((error) => {
    throw error instanceof Refused ? new Unchecked("unreadable", "attendance", error) : error; // too long for this page
  });
  return pool.run("verifyList", [election.manifest, list, marks && { id: readHex(election.id), marks }], { signal }).catch((error) => {
    throw error instanceof Refused ? new Wrong(error.check, "not-the-list", /** @type {Wrong} */ (error).subject ?? "") : error;
  });
}

/** @param {{ voter: string }[]} lines */
const votersOf = (lines) => [...new Set(lines.map(({ voter }) => voter))].sort();

/** @param {{ voter: string }[]} lines @param {string} check @param {import("./outcomes.js").WrongCode} code */
function refuseAny(lines, check, code) {
  const voters = votersOf(lines);
  if (voters.length) throw new Wrong(check, code, voters[0], voters);
}

/** Return a voter's replacement letters of other rounds. @param {IssuerFiles} files @param {string} origin @param {string} voter */
const earlierLetters = ({ notes }, origin, voter) => (notes.get(voter) ?? []).filter((note) => note.origin !== origin && !note.holder);

/** Spec: ELG-5. @param {string} origin @param {Line[]} lines @param {IssuerFiles} files */
function verifyKeys(origin, lines, files) {
  const owners = new Map(lines.map(({ key, voter }) => [key, voter]));
  const shared = new Set(lines.filter(({ key, voter }) => owners.get(key) !== voter).map(({ key }) => key));
  refuseAny(lines.filter(({ key }) => shared.has(key) || !isUsableKey(readBase64url(key))), "ELG-5", "weak-key");
  const isIssued = (/** @type {Line} */ { voter, key }) =>
    files.keys.get(voter) === key || earlierLetters(files, origin, voter).some((note) => note.key === key);
  refuseAny(lines.filter((line) => !isIssued(line)), "ELG-5", "key-missing");
}

/** Spec: ELG-11. @param {CredentialInputs["election"]} election @param {Line[]} lines Those with a mark. @param {IssuerFiles} files @param {Context} context */
async function verifySignatures({ id, manifest: { origin } }, lines, files, { pool, signal, onProgress }) {
  const marks = lines.map(({ voter, number, key, entry, signature }) => {
    const notes = (files.notes.get(voter) ?? []).filter((note) => note.origin === origin);
    const note = notes.find((one) => one.number === number);
    const signer = number === 1 ? key : note?.key;
    const newest = (files.notes.get(note?.holder || voter) ?? []).filter((one) => !one.holder).at(-1)?.key ?? signer;
    const isOutdated = notes.some((one) => one.number > number) || newest !== signer;
    return { voter, entry, signature, note, isOutdated, key: signer };
  });
  const keyed = marks.filter(({ key }) => key);
  /** @type {(done: number, tiles: number) => void} */
  const report = (done, tiles) => onProgress?.({ step: "signatures", done: Math.round((keyed.length * done) / tiles), total: keyed.length });
  const forged = await pool.map("findForged", inTiles(keyed).map((tile) => [readHex(id), tile]), { signal, onProgress: report });
  // First, so that a finding which an outdated file could explain does not hide one which it cannot.
  refuseAny(forged.flat(), "ELG-11", "bad-signature");
  refuseAny(marks.filter(({ key }) => !key), "ELG-11", "note-missing");
  return {
    marks: marks.length,
    replaced: marks.filter(({ note }) => note && !note.holder).length,
    byProxy: marks.filter(({ note }) => note?.holder).length,
    toAsk: votersOf(marks.filter(({ isOutdated }) => isOutdated)),
  };
}

/**
 * A worker's task: return the marks whose signature does not verify (ELG-7, ENC-4).
 *
 * @param {Uint8Array} election Its id.
 * @param {Pick<Line, "voter" | "entry" | "key" | "signature">[]} marks
 */
export async function findForged(election, marks) {
  const areValid = await Promise.all(
    marks.map(async ({ entry, key, signature }) => verifySignature(readBase64url(key), await markMessage(election, readHex(entry)), readBase64url(signature))),
  );
  return marks.filter((_, i) => !areValid[i]);
}
