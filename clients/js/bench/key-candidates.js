// SPDX-License-Identifier: Apache-2.0
// A fixed batch of key candidates, for benchmarks/trustee.py. Its twin in Python is benchmarks/key_candidates.py.

import { base64url, concat, hex } from "../src/bytes.js";
import { canonicalBytes } from "../src/documents.js";
import { sha256 } from "../trustee/vendor/noble.js";
import { readInvitation } from "../trustee/keys/dkg/invitation.js";
import { Participant } from "../trustee/keys/dkg/participant.js";

const SEATS = [1, 2, 3];
const FIRST_TESTS_ROUND = 5;

/**
 * Let three participants with fixed secrets multiply, sieve and test their first 1,024 candidates.
 *
 * @param {import("../trustee/workers.js").WorkerPool} pool
 * @returns {Promise<string>} The SHA-256 of their last messages, whose signatures cover all earlier ones.
 */
export async function candidateBatch(pool, parameters = "evote-3072") {
  const members = SEATS.map((index) => ({ index, id: `t${index}`, name: `Trustee ${index}`, role: "trustee" }));
  const policy = { groups: [{ id: "bureau", name: "Bureau", threshold: 2, members }], shape_rules: [], accept_disjoint_quorums: false };
  const invitation = await readInvitation(canonicalBytes({
    type: "evote/circle-invitation", version: 2, nonce: base64url(new Uint8Array(32)), event: "Benchmark", mode: "TEST", parameters,
    policy, participants: members.map(({ id, name }) => ({ name, trustee: id })), absent: [], batch: 1024, accepts_unreviewed: false,
  })); // prettier-ignore
  return new Promise((resolve, reject) => {
    /** @type {{seat: number, message: Uint8Array, deliver: (messages: Uint8Array[]) => void}[]} */
    const posts = [];
    /** @param {number} seat @returns {import("../trustee/keys/dkg/participant.js").Channel} */
    const channel = (seat) => (round, message) =>
      new Promise((deliver) => {
        if (posts.push({ seat, message, deliver }) < SEATS.length) return;
        const complete = posts.splice(0).sort((one, other) => one.seat - other.seat);
        const messages = complete.map((post) => post.message);
        if (round === FIRST_TESTS_ROUND) resolve(hex(sha256(concat(...messages))));
        else for (const post of complete) post.deliver(messages);
      });
    for (const seat of SEATS) {
      const fixed = { secret: new Uint8Array(32).fill(seat), seed: new Uint8Array(32).fill(128 + seat) };
      const participant = new Participant(invitation, seat, channel(seat), { pool }, fixed);
      participant.exchangeKeys().then(() => participant.generateKey()).catch(reject);
    }
  });
}
