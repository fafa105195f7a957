// SPDX-License-Identifier: Apache-2.0
// The published decryption shares of several sums, whose proofs are verified in one batch (SHR, DEC-5, RES-3).

import { hex } from "../../src/bytes.js";
import { readDocument } from "../../src/documents.js";
import { DECRYPTION_SHARE, readClaim, readKeyRecord, verifyClaims } from "../keys/index.js";
import { digestOf } from "./files.js";
import { isDistinct } from "./kinds.js";
import { checking, ensure } from "./outcomes.js";
import { saveWork, savedWork, workKey } from "./saved-work.js";

/** No share that `add` has returned may be trusted before `verify` has resolved. */
export class ShareBatch {
  #files;
  #keys;
  #closing;
  #context;
  /** The proofs that wait, by the key under which each is saved. @type {Map<string, import("../keys/decryption-proof.js").Claim>} */
  #claims = new Map();

  /**
   * @param {import("./record.js").VerifiedRecord} record
   * @param {import("./count.js").Checkpoint} closed
   * @param {import("./index.js").Context} context
   */
  constructor({ files, election, keysBytes }, { size, root }, context) {
    this.#files = files;
    this.#keys = readKeyRecord(keysBytes);
    this.#closing = { electionId: election.id, size, root };
    this.#context = context;
  }

  /**
   * Read the shares of a sum, and check all but the equations of their proofs.
   *
   * Spec: SHR-1 to SHR-4, DEC-1, DEC-2, RES-3
   *
   * @param {import("./index.js").Sum} sum
   */
  async add(sum) {
    const keys = this.#keys;
    const closing = this.#closing;
    const folder = `record/shares/${sum.name}/`;
    const shares = [];
    for (const name of this.#files.below(folder)) {
      const bytes = await this.#files.bytes(name, DECRYPTION_SHARE.limit);
      const { trustee, machine } = await checking(name, () => readDocument(bytes, DECRYPTION_SHARE));
      ensure(name === `${folder}${trustee}.json`, "SHR-1", name);
      const digest = await digestOf(bytes);
      // The closing's root fixes the ballots, and so the sum. Each new remark proposes the minutes again.
      const key = await workKey("share", [hex(closing.electionId), hex(closing.root), sum.name, digest]);
      const hasPassed = await savedWork(this.#context, key);
      if (!hasPassed) this.#claims.set(key, await checking(name, () => readClaim(keys, bytes, closing, sum)));
      shares.push({ trustee, machine, digest });
    }
    const positions = shares.map(({ trustee }) => `${keys.trustee(trustee)?.group} ${keys.trustee(trustee)?.member}`);
    ensure(isDistinct(positions), "SHR-4", folder);
    ensure(sum.ballots === 0 || keys.isQuorum(shares.map(({ trustee }) => trustee)), "RES-3", folder);
    return shares;
  }

  /** Verify the proofs. A share is remembered only once the whole batch has passed. Spec: DEC-3 to DEC-5 */
  async verify() {
    const { pool, signal } = this.#context;
    await checking("record/shares", () => verifyClaims(this.#keys, [...this.#claims.values()], { pool, signal }));
    for (const key of this.#claims.keys()) await saveWork(this.#context, key, true);
  }
}
