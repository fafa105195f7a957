// SPDX-License-Identifier: Apache-2.0
// The list of tracking codes that voters check before the count (CKP-4, CKP-5).

import { readHex } from "../../src/bytes.js";
import { shortCode } from "../../src/reference.js";
import { inTiles } from "./log.js";
import { NotDue } from "./outcomes.js";

/** @typedef {import("./index.js").ElectionFacts} ElectionFacts */

export const MAX_LIST_BYTES = 64 << 20;

const ELECTION_ID = /[0-9a-f]{64}/g;
const DEADLINE = /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ/g;
/** Wider than a code, so that nothing which a voter could take for theirs is passed over. */
const CODE = /[0-9A-Za-z]{4}(?:-[0-9A-Za-z]{4}){2,}/g;

/** @param {number} seconds POSIX. */
const timestampOf = (seconds) => new Date(seconds * 1000).toISOString().replace(".000", "");

/** @param {ElectionFacts} election */
const periodOf = ({ manifest }) => 60 * (manifest.checking_minutes ?? 0);

/** @param {Pick<import("./record.js").VerifiedRecord, "election" | "log">} record A closing commits to all its ballots (ACT-10). */
export async function trackingCodes({ election, log }) {
  const codes = [];
  for (const leaves of inTiles([...(await log.ballotLeaves())])) codes.push(...(await Promise.all(leaves.map((leaf) => shortCode(election.id, readHex(leaf))))));
  return codes.sort();
}

/** Return what a list that is saved now must state. @param {import("./index.js").Closed} closed @param {number} now */
export async function contentOfList({ election, closing }, now) {
  const deadline = Math.floor(now) + periodOf(election);
  return { id: election.id, deadline, timestamp: timestampOf(deadline), codes: await closing.trackingCodes() };
}

/** Decode a list as an editor or a mail program may have saved it. @param {Uint8Array} bytes */
export function decodeList(bytes) {
  const mark = 256 * bytes[0] + bytes[1];
  return new TextDecoder(mark === 0xfffe ? "utf-16le" : mark === 0xfeff ? "utf-16be" : "utf-8").decode(bytes);
}

/**
 * Check a list as voters received it. A wrong one is no verdict on the server: it is replaced by a new one.
 *
 * @param {string} text Untrusted.
 * @param {Pick<import("./index.js").Closed, "election" | "closing">} closed
 * @param {number} now
 */
export async function verifyList(text, { election, closing }, now) {
  const [ids, times, listed] = [ELECTION_ID, DEADLINE, CODE].map((pattern) => [...(text.match(pattern) ?? [])]);
  const deadline = Date.parse(times[0]) / 1000;
  // Browsers read 31 February as a day of March.
  if (ids.length !== 1 || times.length !== 1 || Number.isNaN(deadline) || timestampOf(deadline) !== times[0]) throw new NotDue("CKP-5", "not-a-list");
  if (ids[0] !== election.id) throw new NotDue("CKP-5", "list-of-another");
  if (listed.join().toUpperCase() !== (await closing.trackingCodes()).join()) throw new NotDue("CKP-5", "other-codes");
  if (election.manifest.mode === "TEST") return;
  if (deadline < election.inForce.closes + periodOf(election)) throw new NotDue("CKP-5", "short-period");
  if (now < deadline) throw new NotDue("CKP-5", "checking", deadline);
}
