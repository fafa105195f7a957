// SPDX-License-Identifier: Apache-2.0
// Whether a ballot in a log is in the box that the trustees closed (CKP-1).
// The server alone signs the log, so it can show voters one log and the trustees another. Only the closing ties them.

import { base64url } from "./bytes.js";
import { readDocument } from "./documents.js";
import { verifyBureau } from "./election.js";
import { require } from "./errors.js";
import { CLOSING } from "./kinds.js";

/** @typedef {import("./election.js").Election} Election */
/** @typedef {"trustees" | "server" | "nobody"} ClosingSigner The server if it holds the key; nobody if a test's closing is unsigned. */
/** @typedef {{ confirmed: boolean, closingSigner: ClosingSigner }} Confirmation */
/**
 * @typedef {object} ClosedBox
 * @property {ClosingSigner} signer Who signed the closing, or is to sign it.
 * @property {number} [size] How many of the log's entries the closing covers; undefined while nothing is confirmed.
 */

const OTHER_LOG = "The ballots in the log do not match the closing.";

/** Return who is to sign an election's closing. @param {Election} election @returns {ClosingSigner} */
export function expectedSigner({ manifest }) {
  const members = manifest.policy.groups.flatMap((group) => group.members);
  return members.length === 1 && members[0].id === "server" && members[0].role === "technician" ? "server" : "trustees";
}

/**
 * Check `close.json`, if it can be had, against the pinned election's trustees and against a verified log.
 *
 * @param {Election} election
 * @param {import("./log.js").VerifiedLog} log
 * @param {import("./log.js").ReadFile} read
 * @returns {Promise<ClosedBox>}
 * @throws {import("./errors.js").Refused} ENC, ACT-3, ACT-8: it is not this election's closing. ACT-10: it closes another log.
 */
export async function readClosedBox(election, log, read) {
  const signer = expectedSigner(election);
  let file;
  try {
    file = await read("close.json");
  } catch {
    // Not written yet, withheld or lost on the way: none of these proves anything.
  }
  if (!file) return { signer };
  const closing = readDocument(file, CLOSING);
  require(closing.election === base64url(election.id), "ACT-3", "The closing belongs to another election.");
  await verifyBureau(election.keys, closing);
  const { size, root } = closing.ballots;
  if (size > log.size) {
    require(!(await log.hasClosing()), "ACT-10", OTHER_LOG);
    return { signer }; // the log was read before its last ballots were published
  }
  require(base64url(await log.rootAt(size)) === root, "ACT-10", OTHER_LOG);
  return { signer: closing.signatures.length ? signer : "nobody", size };
}

/**
 * Say whether the ballot at a place in the log is in the closed box.
 *
 * @param {ClosedBox} box
 * @param {number} index
 * @returns {Confirmation}
 * @throws {import("./errors.js").Refused} ACT-10: it was added afterwards.
 */
export function confirmationOf({ signer, size }, index) {
  require(size === undefined || index < size, "ACT-10", OTHER_LOG);
  return { confirmed: size !== undefined, closingSigner: signer };
}

/** Return what holds for a ballot that is not found, or only on the service's word. @param {Election} election @returns {Confirmation} */
export const unconfirmed = (election) => ({ confirmed: false, closingSigner: expectedSigner(election) });

/** Return whether an error says that the closing and the log do not belong together. @param {{ check?: string }} error */
export const isWrongClosing = ({ check = "" }) => ["ACT-3", "ACT-8", "ACT-10"].includes(check);
