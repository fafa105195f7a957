// SPDX-License-Identifier: Apache-2.0
// Verifying a whole record that somebody has downloaded, without a share, a server or a memory (RMT-26).

import { equal, hex, readBase64url } from "../../src/bytes.js";
import { canonicalBytes } from "../../src/documents.js";
import { verifySignature } from "../../src/ed25519.js";
import { framedDigest, sha256 } from "../../src/hashes.js";
import { AMENDMENT, KEYS, SEAL } from "../../src/kinds.js";
import { signedDigest, verifyBallotsFitRoll } from "./acts.js";
import { verifyBallots } from "./ballots.js";
import { verifyPublishedSums } from "./count.js";
import { AT_ONCE, MAX_FILE_BYTES, ServerFiles, digestOf, mapBounded } from "./files.js";
import { DESTRUCTION, END, isSame } from "./kinds.js";
import { Unchecked, Wrong, ensure } from "./outcomes.js";
import { verifyAdoptedMinutes, verifyBox, verifyRecord } from "./procedures.js";
import { belongsTo } from "./setup.js";
import { computeSums } from "./sums.js";

/** @typedef {import("./index.js").Context} Context */
/** @typedef {import("./record.js").VerifiedRecord} VerifiedRecord */

/**
 * `unfinished` is no verdict: nothing is wrong so far, and no count was looked at. `digest` is what the trustees signed for the
 * minutes, in hexadecimal.
 *
 * @typedef {{ election: import("./index.js").ElectionFacts, amendments: import("../../src/kinds.js").Amendment[] } & (
 *   { ending: "cancelled" }
 *   | { ending: "unfinished", abandoned: string }
 *   | { ending: "adopted", digest: string } & Awaited<ReturnType<typeof verifyAdoptedMinutes>>
 * )} Finished
 */

/** It keeps nothing, so a record can neither be judged by what a trustee has seen, nor change that. @type {import("./index.js").Memory} */
const NO_MEMORY = { get: async () => undefined, set: async () => {} };

/**
 * Verify every step of verifying.md, apart from what RMT-9 leaves out.
 *
 * @param {Map<string, import("../archive/entries.js").Entry>} entries By their names in the record; untrusted.
 * @param {Uint8Array | undefined} announced The election id to compare with.
 * @param {Pick<Context, "pool" | "signal" | "onProgress">} work
 * @returns {Promise<Finished>}
 */
export async function verifyFinished(entries, announced, work) {
  for (const [name, { isPlain }] of entries) ensure(isPlain, "REC-1", `record/${name}`);
  const source = {
    list: async () => Object.fromEntries([...entries].map(([name, { size }]) => [`record/${name}`, { size, tag: "" }])),
    read: async (/** @type {string} */ name) => entries.get(name.slice("record/".length))?.read(),
  };
  /** @type {Context} */
  const context = { ...work, source, memory: NO_MEMORY, exclusively: (act) => act(), storageKey: new Uint8Array(32), keys: new Uint8Array() };
  const files = await ServerFiles.list(context);
  const id = await sha256(await files.bytes("record/seal.json", SEAL.limit));
  ensure(!announced || equal(id, announced), "ACT-1", "record/seal.json", "not-announced");
  // No share vouches for the key here. The seal does, and the announced id vouches for the seal.
  context.keys = await sha256(await files.bytes("record/keys.json", KEYS.limit));
  const record = await verifyRecord(files, context).catch(asFinal);
  const names = record.log.ofKind("amend").map((_, i) => `record/amendments/${i + 1}.json`);
  const amendments = await mapBounded(names, AT_ONCE, async (name) => (await files.read(name, AMENDMENT)).document);
  const known = { election: record.facts, amendments };
  const { opening, closing, closed, log } = record;
  if (opening && closing && closed && log.has("end")) {
    ensure(closed.cosignatures >= record.manifest.witness_quorum, "ACT-6", "record/checkpoints/close");
    const adopted = await verifyAdoptedMinutes({ ...record, opening, closing, closed }, context);
    const disagreement = adopted.disagreements.at(0);
    if (disagreement) throw new Wrong(disagreement.check, "invalid", `record/seats/${disagreement.contest}.json`);
    await verifyDestructions(record);
    await verifyEnd(record, context);
    return { ...known, ...adopted, ending: "adopted", digest: hex(await signedDigest(adopted.act)) };
  }
  const totals = closing ? (await verifyBox(record, closing, context)).totals : await verifyBallots(record, context);
  if (!closing) verifyBallotsFitRoll(record, totals);
  if (!record.election.inForce.cancelled) return { ...known, ending: "unfinished", abandoned: record.abandoned };
  // A vote may be cancelled after its sums were published (CAN-2).
  if (closed && log.has("sum")) await verifyPublishedSums(record, closed, await computeSums(record, totals, context));
  else ensure(files.below("record/sums/").length === 0, "REC-3", "record/sums");
  return { ...known, ending: "cancelled" };
}

/** A server may still be publishing a file that the log does not name; a downloaded record is final. @param {unknown} error @returns {never} */
function asFinal(error) {
  if (!(error instanceof Unchecked) || error.code !== "changed") throw error;
  const { subject } = error;
  throw new Wrong(/^record\/(tile|ballots)\//.test(subject) ? "BRD-14" : subject === "record/checkpoints/close" ? "ACT-5" : "REC-3", "invalid", subject);
}

/** Spec: KEY-12. @param {VerifiedRecord} record */
async function verifyDestructions(record) {
  const trustees = record.election.keys.groups.flatMap((group) => group.trustees);
  for (const name of record.files.below("record/destroyed/")) {
    const { document: statement } = await record.files.read(name, DESTRUCTION);
    const trustee = trustees.find(({ id }) => id === statement.trustee);
    ensure(trustee && name === `record/destroyed/${trustee.id}.json` && belongsTo(record, statement), "KEY-12", name);
    const message = await framedDigest("evote/v1/share-statement", [canonicalBytes({ ...statement, signature: "" })]);
    ensure(await verifySignature(readBase64url(trustee.key), message, readBase64url(statement.signature)), "KEY-12", name);
  }
}

/** Spec: REC-3, END-2. @param {VerifiedRecord} record Its log has ended. @param {Context} context */
async function verifyEnd(record, { onProgress }) {
  const [{ files, log }, name] = [record, "record/end.json"];
  const { document: end, digest } = await files.read(name, END);
  ensure(digest === log.ofKind("end")[0].digest, "REC-3", name);
  const paths = files.below("record/").map((file) => file.slice("record/".length)).filter((path) => !/^(checkpoint$|end\.json$|tile\/|ballots\/)/.test(path)); // prettier-ignore
  ensure(belongsTo(record, end) && isSame(end.files.map(({ path }) => path), paths), "END-2", name);
  let done = 0;
  await mapBounded(end.files, AT_ONCE, async (file) => {
    ensure((await digestOf(await files.bytes(`record/${file.path}`, MAX_FILE_BYTES))) === file.digest, "END-2", `record/${file.path}`);
    onProgress?.({ step: "files", done: ++done, total: paths.length });
  });
}
