// SPDX-License-Identifier: Apache-2.0
// What a seal fixes: manifest, key, circle and drill (ACT-1; steps 1 to 4 of verifying.md).

import { base64url, equal, readBase64url } from "../../src/bytes.js";
import { Election } from "../../src/election.js";
import { PublicKey } from "../../src/key.js";
import { KEYS, MANIFEST, SEAL } from "../../src/kinds.js";
import { readDocument } from "../../src/documents.js";
import { sha256 } from "../../src/hashes.js";
import { CIRCLE, DRILL, verifyCircle, verifyDrill, verifyKeyRecord, verifyPolicy } from "../keys/index.js";
import { digestOf } from "./files.js";
import { countingOf, witnessesOf } from "./manifest.js";
import { checking, ensure } from "./outcomes.js";
import { verifyOnce } from "./saved-work.js";

/** @typedef {import("./index.js").Context} Context */
/** @typedef {import("./files.js").ServerFiles} ServerFiles */
/** @typedef {Pick<PublicKey, "n" | "h" | "base" | "bits">} KeyValues A public key, as it is sent to a worker. */

/**
 * A seal with the files that it names.
 *
 * @typedef {object} Setup
 * @property {string} folder Where those files are.
 * @property {import("../../src/kinds.js").Seal} seal
 * @property {Election} election
 * @property {import("./manifest.js").Manifest} manifest
 * @property {Uint8Array} keysBytes
 * @property {import("./manifest.js").Counting[]} countings For each contest.
 * @property {import("../../src/notes.js").NoteKey[]} witnesses
 */

/**
 * Read the seal, manifest and keys, and check that they belong together and to the trustee's share.
 *
 * @param {ServerFiles} files
 * @param {Context} context
 * @param {boolean} proposed Whether to read the proposed seal, whose signatures are not checked, instead of the record's.
 * @returns {Promise<Setup>}
 */
export async function readSetup(files, { pool, signal, keys: ownKeys }, proposed) {
  const [sealName, folder] = proposed ? ["acts/seal.json", "acts/proposed/"] : ["record/seal.json", "record/"];
  const given = {
    seal: await files.bytes(sealName, SEAL.limit),
    manifest: await files.bytes(`${folder}manifest.json`, MANIFEST.limit),
    keys: await files.bytes(`${folder}keys.json`, KEYS.limit),
  };
  ensure(equal(await sha256(given.keys), ownKeys), "KEY-9", `${folder}keys.json`, "other-key");
  const { id, manifest, keys, key, noteKeys } = await checking(sealName, () => pool.run("readElection", [given, proposed], { signal }));
  await checking("policy", () => verifyPolicy(manifest.policy));
  const election = new Election(id, manifest, keys, new PublicKey(key.n, key.h, key.base, key.bits), noteKeys);
  const countings = manifest.contests.map((/** @type {import("./manifest.js").Contest} */ contest) => countingOf(manifest, election.key, contest));
  const [seal, witnesses] = [readDocument(given.seal, SEAL), await witnessesOf(manifest)];
  return { folder, seal, election, manifest, keysBytes: given.keys, countings, witnesses };
}

/**
 * Check the key, who made it, and its drill. This takes up to a minute, so it is done once for the same files.
 *
 * Spec: ACT-1, KEY-6 to KEY-8, MOD, DKG-9, DRL
 *
 * @param {ServerFiles} files
 * @param {Context} context
 * @param {Setup} setup
 */
export async function verifyKey(files, context, { folder, seal, election, manifest, keysBytes }) {
  const { pool, signal, onProgress } = context;
  const [circleName, drillName] = [`${folder}circle.json`, `${folder}drill.json`];
  const circle = election.keys.ceremony === "distributed" ? await files.bytes(circleName, CIRCLE.limit) : undefined;
  const circleDigest = circle ? await digestOf(circle) : "";
  ensure(seal.circle === undefined || seal.circle === circleDigest, "ACT-1", circleName);
  files.size(drillName);
  const plan = JSON.stringify([manifest.mode, manifest.parameters, manifest.policy]);
  await verifyOnce(context, "key", [seal.keys, seal.drill, circleDigest, plan], async () => {
    /** @type {(done: number, total: number) => void} */
    const report = (done, total) => onProgress?.({ step: "key", done, total });
    const work = { pool, signal, onProgress: report };
    const keys = await checking(`${folder}keys.json`, () => verifyKeyRecord(keysBytes, manifest, work));
    if (circle) await checking(circleName, () => verifyCircle(keys, circle));
    const drill = await files.bytes(drillName, DRILL.limit);
    ensure((await digestOf(drill)) === seal.drill, "ACT-1", drillName);
    await checking(drillName, () => verifyDrill(keys, drill, work));
  });
}

/** @param {Setup} setup @param {{ election: string }} document */
export const belongsTo = ({ election }, document) => document.election === base64url(election.id);

/** @param {Setup} setup */
export const keysDigestOf = ({ seal }) => readBase64url(seal.keys);
