// SPDX-License-Identifier: Apache-2.0
// Who has voted online, for the sheets of a paper vote (PAP-2).

import { fetchList } from "./credentials.js";
import { ensure } from "./outcomes.js";
import { verifyVotingEnded } from "./procedures.js";
import { readRollFile } from "./roll-file.js";
import { compareRolls } from "./roll.js";

/**
 * Verify the closing with every ballot; then fetch the bureau's list, and check it against that closing.
 *
 * Spec: PAP-2, ATT-8 to ATT-10, PRX-4
 *
 * @param {() => Promise<Uint8Array>} readList Untrusted.
 * @param {Uint8Array | undefined} roll The bureau's own. Without it, nothing checks the names.
 * @param {import("./index.js").Context} context
 */
export async function verifyAttendance(readList, roll, context) {
  const { election, act, digest } = await verifyVotingEnded(context);
  const ownRoll = roll && readRollFile(election.manifest, roll);
  const lines = await fetchList({ election, marks: act.marks, readList }, context);
  const voters = new Set(lines.map(({ voter }) => voter));
  const proxies = lines.filter(({ holder }) => holder);
  for (const { voter, holder } of proxies) ensure(voters.has(holder), "PRX-4", voter, "not-the-list");
  for (const { contest, represented = 0 } of act.turnout)
    ensure(proxies.filter((line) => line.voted && line.contest === contest).length === represented, "PRX-4", contest, "not-the-list");
  if (ownRoll) compareRolls(lines, ownRoll);
  return { election, digest, lines, rollCompared: ownRoll !== undefined };
}
