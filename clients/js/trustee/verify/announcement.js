// SPDX-License-Identifier: Apache-2.0
// The text with which each trustee tells the voters how the election has ended (RMT-25).
//
// A server that holds signatures on two sets of minutes can publish either, and both records verify. Any two quorums that share a
// trustee share a memory, so voters can rely on minutes that a quorum has announced without reservation.

import { hex } from "../../src/bytes.js";
import { t } from "../page/words.js";
import { signedDigest } from "./acts.js";
import { isSame } from "./kinds.js";
import { entries, read, signedActs } from "./memory.js";
import { NotDue } from "./outcomes.js";
import { verifyAdoption } from "./procedures.js";
import { findUnrecorded, inFirstLanguage, nameOf } from "./unrecorded-acts.js";

/**
 * Verify the ended record against what this browser has seen and signed.
 *
 * @param {{ trustee: { id: string } }} share
 * @param {import("./index.js").Context} context
 * @returns {Promise<{ text: string, digest: string, lacking: string[], hasMemory: boolean }>} `lacking` has the text's reservations.
 *   Without a memory of the count, the browser knows of none.
 */
export async function announceEnd({ trustee: { id: trustee } }, context) {
  const { election, act: adopted, isEnded } = await verifyAdoption(context);
  if (!isEnded) throw new NotDue("END-1", "not-closed");
  const [digest, signed] = [hex(await signedDigest(adopted)), await signedActs(context.memory, election, trustee)];

  // The minutes may mention a correction, but their figures are then in doubt all the same.
  const unrecorded = await findUnrecorded(context.memory, election, trustee);
  const reservations = unrecorded.filter(({ kind, statement }) => kind === "paper" || !adopted.remarks.includes(statement)).map(({ sentence }) => sentence);

  // The dates of minutes are the server's, and prove no order.
  const lastSigned = signed.findIndex((one) => one.digest === digest);
  for (const [index, { kind, act, digest: other }] of signed.entries()) {
    if (kind !== "minutes") continue;
    const hasOtherResults = !isSame(act.minutes, adopted.minutes) && index > lastSigned;
    const hasOtherRemarks = act.remarks.split("\n").some((/** @type {string} */ line) => !adopted.remarks.includes(line));
    if (!hasOtherResults && !hasOtherRemarks) continue;
    const values = { name: nameOf(election, trustee), digest: other.slice(0, 16) };
    reservations.push(t("{name} signed minutes with other results or remarks, which are not in this record (act {digest}).", values));
  }

  const first = inFirstLanguage(t("Election {id} has ended. The digest of its minutes is {digest}.", { id: election.id, digest }), election);
  const lacking = reservations.map((sentence) => inFirstLanguage(sentence, election));
  const hasMemory = signed.length > 0 || Boolean(await read(context.memory, entries.fingerprint(election)));
  return { text: [first, ...lacking].join("\n"), digest, lacking, hasMemory };
}
