// SPDX-License-Identifier: Apache-2.0
// The text with which each trustee tells the voters how the election has ended (RMT-25).
//
// A server that holds signatures on two sets of minutes can publish either, and both records verify. Any two quorums that share a
// trustee share a memory, so voters can rely on minutes that a quorum has announced without reservation.

import { hex } from "../../src/bytes.js";
import { t } from "../page/words.js";
import { signedDigest } from "./acts.js";
import { isSame } from "./kinds.js";
import { entries, hasNewerKey, read, signedActs } from "./memory.js";
import { NotDue } from "./outcomes.js";
import { verifyAdoption } from "./procedures.js";
import { describeNewerKey, findUnrecorded, inFirstLanguage, nameOf } from "./unrecorded-acts.js";

/**
 * Verify the ended record against what this browser has seen and signed.
 *
 * @param {{ trustee: { id: string } }} share
 * @param {import("./index.js").Context} context
 * @returns {Promise<{ text: string, digest: string, lacking: string[], hasMemory: boolean, disagrees: boolean }>} `disagrees` is about the
 *   outcome, and `lacking` has the text's other reservations. Without a memory of the count, the browser knows of none.
 */
export async function announceEnd({ trustee: { id: trustee } }, context) {
  const { election, act: adopted, isEnded, disagreements } = await verifyAdoption(context);
  if (!isEnded) throw new NotDue("END-1", "not-closed");
  const [digest, signed] = [hex(await signedDigest(adopted)), await signedActs(context.memory, election, trustee)];

  // The dates of acts are the server's. Only the order in which this browser signed them counts.
  const placeOf = (/** @type {string} */ wanted) => signed.findIndex((one) => one.digest === wanted);
  const counted = election.paperActs.at(-1);
  const [minutesAt, figuresAt] = [placeOf(digest), counted ? placeOf(hex(await signedDigest(counted))) : -1];

  // Minutes that mention a paper act still have doubtful figures, unless its signer went on to sign those.
  const reservations = (await findUnrecorded(context.memory, election, trustee))
    .filter((one) => !adopted.remarks.includes(one.statement) || (one.kind === "paper" && placeOf(one.digest) > figuresAt))
    .map(({ sentence }) => sentence);

  // The others can count, and adopt the minutes, without this trustee (KEY-16).
  const newerKey = describeNewerKey(election, trustee);
  if ((await hasNewerKey(context.memory, election.keysDigest)) && !adopted.remarks.includes(newerKey.statement)) reservations.push(newerKey.sentence);

  for (const [index, { kind, act, digest: other }] of signed.entries()) {
    if (kind !== "minutes") continue;
    const saysMore = !isSame(act.minutes, adopted.minutes) || act.remarks.split("\n").some((/** @type {string} */ line) => !adopted.remarks.includes(line));
    if (minutesAt >= 0 ? index > minutesAt : saysMore) {
      reservations.push(t("{name} signed other minutes, which are not in this record (act {digest}).", { name: nameOf(election, trustee), digest: other.slice(0, 16) }));
    }
  }

  const disputed = election.manifest.contests
    .filter(({ id }) => disagreements.some(({ contest }) => contest === id))
    .map(({ title }) => t("For “{title}”, the trustee's page finds another outcome than the minutes. If “evote verify” accepts the record, this reservation no longer applies.", { title }));
  const disagrees = disputed.length > 0;
  const lines = [
    t("Election {id} has ended. The digest of its minutes is {digest}.", { id: election.id, digest }),
    ...(disagrees ? [] : [t("The seats and winners were checked against the votes.")]),
    ...[...disputed, ...reservations].map((sentence) => t("Reservation: {sentence}", { sentence })),
  ];
  const lacking = reservations.map((sentence) => inFirstLanguage(sentence, election));
  const hasMemory = signed.length > 0 || Boolean(await read(context.memory, entries.fingerprint(election)));
  return { text: lines.map((line) => inFirstLanguage(line, election)).join("\n"), digest, lacking, hasMemory, disagrees };
}
