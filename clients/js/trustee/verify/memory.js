// SPDX-License-Identifier: Apache-2.0
// What this browser remembers, and must never contradict (KEY-16, BRD-15, SHR-5, RMT-9, RMT-11, RMT-15, RMT-22, RMT-24, CKP-3, CAN-3).

import { hex, readBase64url } from "../../src/bytes.js";
import { isSame } from "./kinds.js";
import { Unchecked, ensure } from "./outcomes.js";

/** @typedef {import("./index.js").Memory} Memory */
/** @typedef {Pick<import("./index.js").ElectionFacts, "id" | "keysDigest">} Election */

/** Signing a cancellation binds the key to this root, which no box has. Pages of earlier releases then refuse to decrypt too. */
const NO_BOX = "0".repeat(64);

/** Where a duty's findings are stored. Browsers hold what earlier pages wrote under these names. */
export const entries = {
  fingerprint: (/** @type {Election} */ { keysDigest }) => `fingerprint/${hex(keysDigest)}`,
  missing: (/** @type {Election} */ { keysDigest }) => `missing/${hex(keysDigest)}`,
  refusal: (/** @type {Election} */ { id }, /** @type {boolean} */ isClosed) => `credentials/${id}/${isClosed ? "signatures" : "keys"}`,
};

/** @param {Memory} memory @param {string} entry */
export async function read(memory, entry) {
  try {
    return await memory.get(entry);
  } catch (error) {
    throw new Unchecked("memory", "", error);
  }
}

/** @param {Memory} memory @param {string} entry @param {unknown} value */
export async function write(memory, entry, value) {
  try {
    await memory.set(entry, value);
  } catch (error) {
    throw new Unchecked("memory", "", error);
  }
}

/** @param {Memory} memory @param {string} key */
export const recall = (memory, key) => read(memory, `verify/${key}`);

/** @param {Memory} memory @param {string} key @param {unknown} value */
export const remember = (memory, key, value) => write(memory, `verify/${key}`, value);

/**
 * Check that the log extends the one seen before, and remember it. After a restore that has lost part of the log, cancelling is
 * all that the bureau can still do, so that may go back.
 *
 * Spec: BRD-15
 *
 * @param {Memory} memory
 * @param {string} election Its id.
 * @param {import("./log.js").Log} log
 * @param {boolean} [toCancel]
 */
export async function followLog(memory, election, log, toCancel) {
  const size = log.entries.length;
  const root = hex(await log.rootAt(size));
  const seen = await recall(memory, `log/${election}`);
  const isShorter = seen && seen.size > size;
  const continues = !seen || (!isShorter && seen.root === hex(await log.rootAt(seen.size)));
  if (!continues && toCancel) return { remembered: true, goesBack: true };
  if (isShorter) throw new Unchecked("log-behind", "record/checkpoint");
  ensure(continues, "BRD-15", "record/checkpoint", "other-history");
  if (seen?.size !== size) await remember(memory, `log/${election}`, { size, root });
  return { remembered: Boolean(seen), goesBack: false };
}

/**
 * Check that a sealed election is the newest that this browser knows under its key, and remember it.
 *
 * A replaced election keeps its valid signatures, so only memory can refuse it. It is void once a seal that replaces it was
 * seen in force; merely signing that seal voids nothing, since the proposal may be withdrawn. A test's seal needs no
 * signature, so it voids only tests.
 *
 * Spec: RMT-9, RMT-15, RMT-22
 *
 * @param {Memory} memory
 * @param {{ keys: string, id: string, seal: string, mode: string, supersedes: string[], opened: boolean }} election Digests are in
 *   hexadecimal; `seal` is the one that the trustees signed.
 */
export async function followElection(memory, { keys, id, seal, mode, supersedes, opened }) {
  ensure(!(await recall(memory, `void/${mode}/${id}`)), "RMT-15", "record/seal.json", "other-election");
  const known = await recall(memory, `election/${keys}`);
  const former = known && known.id !== id ? [known.id] : [];
  if (former.length) {
    ensure(known.seal !== seal, "RMT-9", "record/seal.json", "second-opening");
    ensure(!known.opened, "RMT-22", "record/seal.json", "other-election");
    const replaces = supersedes.length > 0 || (await recall(memory, `signed-seal/${keys}`)) === seal;
    ensure(replaces, "RMT-15", "record/seal.json", "other-election");
  }
  const now = { id, seal, opened: opened || Boolean(known?.opened) };
  if (known && isSame(known, now)) return;
  for (const replaced of [...former, ...supersedes]) await remember(memory, `void/${mode}/${replaced}`, true);
  await remember(memory, `election/${keys}`, now);
}

/** @typedef {{ digest: Uint8Array, document: { mode: string } }} Keys */

/** A rehearsal's key replaces no real one. @param {string} address @param {Keys} keys */
const keysEntry = (address, keys) => `keys/${keys.document.mode}/${address}`;

/**
 * Remember that the trustee has opened a share of this key for the election at an address. Call it under the Web Lock.
 *
 * @param {Memory} memory
 * @param {string} address
 * @param {Keys} keys
 */
export async function recordKey(memory, address, keys) {
  const known = (await recall(memory, keysEntry(address, keys))) ?? [];
  if (!known.includes(hex(keys.digest))) await remember(memory, keysEntry(address, keys), [...known, hex(keys.digest)]);
}

/**
 * Remember that a key replaces those that this browser had before it at the same address. Call it under the Web Lock.
 *
 * Spec: KEY-16
 *
 * @param {Memory} memory
 * @param {string} address
 * @param {Keys} keys
 * @param {"tested" | "passed"} drill The page may be closed before the drill is over, and a server can keep its outcome to itself.
 */
export async function recordReplacement(memory, address, keys, drill) {
  await recordKey(memory, address, keys);
  const known = await recall(memory, keysEntry(address, keys));
  for (const earlier of known.slice(0, known.indexOf(hex(keys.digest)))) {
    if ((await recall(memory, `replaced/${earlier}`)) !== "passed") await remember(memory, `replaced/${earlier}`, drill);
  }
}

/**
 * Check that this browser has not seen the key replaced. Once the vote is open, a newer key that may never have passed its drill
 * is no refusal, since the committee may have given it up: return whether there is one, for the trustee to decide.
 *
 * Spec: KEY-16
 *
 * @param {Memory} memory
 * @param {Uint8Array} keys Digest of `keys.json`.
 * @param {boolean} isOpened
 */
export async function verifyKeyNotReplaced(memory, keys, isOpened) {
  const drill = await recall(memory, `replaced/${hex(keys)}`);
  ensure(!drill || (isOpened && drill === "tested"), "KEY-16", "keys.json", isOpened ? "opened-replaced-key" : "replaced-key");
  return Boolean(drill);
}

/** Tell whether this browser has tested a newer key, whatever came of it. @param {Memory} memory @param {Uint8Array} keys Digest of `keys.json`. */
export const hasNewerKey = async (memory, keys) => Boolean(await recall(memory, `replaced/${hex(keys)}`));

/** Spec: RMT-22. @param {Memory} memory @param {string} keys Digest of `keys.json`, in hexadecimal. */
export async function verifyKeyUnused(memory, keys) {
  const isUsed = (await recall(memory, `served/${keys}`)) || (await recall(memory, `election/${keys}`))?.opened;
  ensure(!isUsed, "RMT-22", "acts/proposed/keys.json", "key-reused");
}

/**
 * Return an opening that was signed here under the proposal's key and whose time has passed, unless it is being signed again.
 *
 * Spec: RMT-22
 *
 * @param {Memory} memory
 * @param {import("./index.js").Proposal} proposal A seal or an opening.
 * @param {number} now
 * @returns {Promise<{ time?: number } | undefined>} The time is unknown if release 0.5.0 or an earlier one signed it.
 */
export async function earlierOpening(memory, { kind, digest, election }, now) {
  const keys = hex(election.keysDigest);
  /** @type {Record<string, number> | undefined} */
  const signed = await recall(memory, `openings/${keys}`);
  if (signed) {
    const time = Math.min(...Object.values(signed));
    return time <= now && !(hex(digest) in signed) ? { time } : undefined;
  }
  // Those releases kept neither digest nor time, so a retry cannot be told. But a vote that starts again asks for its seal first.
  const known = kind === "seal" && (await recall(memory, `election/${keys}`));
  if (!known || !(await recall(memory, `opening/${known.seal}`))) return undefined;
  // Only the same seal, or one that replaces it, says when the vote is to open.
  const follows = known.seal === election.sealDigest || election.seal.supersedes.some((id) => hex(readBase64url(id)) === known.id);
  return follows && now < election.manifest.timetable.opens ? undefined : {};
}

/** @typedef {{ kind: "amend" | "paper" | "minutes", name: string, digest: string, act: any }} SignedAct `name` is its proposal's. */

/** @param {Election} election @param {string} trustee */
const signedEntry = ({ id }, trustee) => `signed-acts/${id}/${trustee}`;

/** Return what a trustee has signed in this browser, the latest last. @param {Memory} memory @param {Election} election @param {string} trustee @returns {Promise<SignedAct[]>} */
export const signedActs = async (memory, election, trustee) => (await recall(memory, signedEntry(election, trustee))) ?? [];

/**
 * Record that a proposal is about to be signed. Call it under the Web Lock, and sign only if it resolves.
 *
 * Spec: RMT-9, RMT-22, RMT-24
 *
 * @param {import("./index.js").Proposal} proposal
 * @param {string} trustee Their id.
 * @param {Memory} memory
 */
export async function recordSigning(proposal, trustee, memory) {
  const { kind, name, act, digest, election } = proposal;
  const keys = hex(election.keysDigest);
  // No valid record can lack any other act.
  if (kind === "amend" || kind === "paper" || kind === "minutes") {
    const others = (await signedActs(memory, election, trustee)).filter((signed) => signed.digest !== hex(digest));
    await remember(memory, signedEntry(election, trustee), [...others, { kind, name, digest: hex(digest), act: { ...act, signatures: [] } }]);
  }
  if (kind === "seal") {
    await remember(memory, `signed-seal/${keys}`, hex(digest));
  } else if (kind === "open") {
    const signed = await recall(memory, `opening/${election.sealDigest}`);
    ensure(!signed || signed === election.id, "RMT-9", "acts/open.json", "second-opening");
    // By key, since hosting an election again gives it a new id.
    await remember(memory, `openings/${keys}`, { ...(await recall(memory, `openings/${keys}`)), [hex(digest)]: proposal.act.time });
    await remember(memory, `opening/${election.sealDigest}`, election.id);
  } else if (isCancellation(proposal)) {
    await remember(memory, `served/${keys}`, { election: election.id, root: NO_BOX });
  }
}

/** @param {import("./index.js").Proposal} proposal */
export const isCancellation = (proposal) => proposal.kind === "amend" && proposal.act.change.what === "cancel";

/** Return what this browser has done with the key, for good (CAN-3). @param {Memory} memory @param {Election} election */
export async function finalUseOf(memory, { keysDigest }) {
  const served = await recall(memory, `served/${hex(keysDigest)}`);
  return !served ? "none" : served.root === NO_BOX ? "cancelled" : "decrypted";
}

/**
 * Check that this key has decrypted no other box.
 *
 * @param {Pick<import("./index.js").Closed, "election" | "root">} closed
 * @param {Memory} memory
 */
export async function verifyOnlyBox({ election, root }, memory) {
  const served = await recall(memory, `served/${hex(election.keysDigest)}`);
  ensure(!served || served.root === NO_BOX || (served.election === election.id && served.root === hex(root)), "SHR-5", "record/close.json", "second-box");
}

/**
 * Record the one box that this key decrypts. Call it under the Web Lock, after `verifyOnlyBox`, and decrypt only if it resolves.
 *
 * Spec: SHR-5
 *
 * @param {import("./index.js").Closed} closed
 * @param {Memory} memory
 */
export async function recordDecryption({ election, root }, memory) {
  await remember(memory, `served/${hex(election.keysDigest)}`, { election: election.id, root: hex(root) });
}
