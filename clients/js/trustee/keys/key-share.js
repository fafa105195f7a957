// SPDX-License-Identifier: Apache-2.0
// An opened key share, and everything that a trustee signs or decrypts with it.

import { base64url } from "../../src/bytes.js";
import { canonicalBytes, time as isTime } from "../../src/documents.js";
import { holderOf, maskBits, proofKeyOf, writeProof } from "./decryption-proof.js";
import { shareStatement, sumFields, tallyContext } from "./decryption-share.js";
import { CONTRIBUTION, DECRYPTION_SHARE, DRILL_SHARES } from "./documents.js";
import { drillContexts, drillSeed } from "./drill.js";
import { framedDigest } from "./hashing.js";
import { randomBytes, toNumber } from "./numbers.js";
import { split } from "./work.js";

/**
 * @typedef {{name: string, bytes: Uint8Array}} InboxFile A file for the trustee's inbox (EXC-1).
 * @typedef {import("./key-record.js").KeyRecord} KeyRecord
 * @typedef {import("./work.js").Work} Work
 */

/**
 * Tell whether a secret number is in range, and is the key share that a position's commitments name (KEY-5).
 *
 * @param {KeyRecord} keys
 * @param {import("./key-record.js").Position} position
 * @param {bigint} share
 * @param {Work} work
 */
export async function isCommittedShare(keys, position, share, { pool, signal }) {
  if (share >> BigInt(keys.shareBits)) return false; // the mask of a decryption proof would not hide it
  const [power] = await pool.run("secretPowers", [keys.base, [share], keys.shareBits, keys.n], { signal });
  return power === keys.verificationKey(position);
}

/**
 * A trustee's key share and signing key, from `openShare`. The secrets are private fields, which neither JSON nor
 * `structuredClone` copies. It verifies no act and no ballot: the caller must have done so.
 */
export class KeyShare {
  #secret;
  #signingKey;
  #random;

  /**
   * @param {KeyRecord} keys
   * @param {import("./key-record.js").Trustee} trustee
   * @param {bigint} secret Checked by KEY-5.
   * @param {import("./signing.js").SigningKey} signingKey
   * @param {(length: number) => Uint8Array} [random] Replaced only for test vectors.
   */
  constructor(keys, trustee, secret, signingKey, random = randomBytes) {
    /** @readonly */
    this.keys = keys;
    /** @readonly */
    this.trustee = trustee;
    this.#secret = secret;
    this.#signingKey = signingKey;
    this.#random = random;
  }

  /** The secret key of the MAC on this trustee's saved progress (RMT-12). */
  get storageKey() {
    return this.#signingKey.derive("evote/v1/saved-work");
  }

  /**
   * Sign a proposed act (ACT-8).
   *
   * @param {{name: string, digest: Uint8Array}} proposal Verified, and shown to the trustee.
   * @returns {Promise<InboxFile>}
   */
  async signAct({ name, digest }) {
    if (digest.length !== 32) throw new RangeError("An act is signed by its digest.");
    const signature = base64url(await this.#signingKey.sign(digest));
    const document = { type: "evote/act-signature", version: 1, act: base64url(digest), trustee: this.trustee.id, signature };
    return { name: `sign-${name}.json`, bytes: canonicalBytes(document) };
  }

  /** State that the share opens (KEY-10). @param {Uint8Array} electionId @param {number} time In POSIX seconds. */
  stateChecked(electionId, time) {
    return this.#state("checked.json", { type: "evote/share-check" }, electionId, time);
  }

  /** State that the trustee has destroyed code and file by hand (KEY-12). @param {Uint8Array} electionId @param {number} time */
  stateDestroyed(electionId, time) {
    return this.#state("destroyed.json", { type: "evote/share-destruction", method: "by-hand" }, electionId, time);
  }

  /** @param {string} name @param {object} fields @param {Uint8Array} electionId @param {number} now @returns {Promise<InboxFile>} */
  async #state(name, fields, electionId, now) {
    const time = Math.floor(now);
    if (electionId.length !== 32 || !isTime(time)) throw new RangeError("A statement needs an election id and a time in seconds.");
    const bare = { ...fields, version: 1, election: base64url(electionId), trustee: this.trustee.id, time, signature: "" };
    const signature = await this.#signingKey.sign(framedDigest("evote/v1/share-statement", [canonicalBytes(bare)]));
    return { name, bytes: canonicalBytes({ ...bare, signature: base64url(signature) }) };
  }

  /** Draw this position's contribution to the drill's values (DRL-P1). @returns {InboxFile} */
  contributeToDrill() {
    const document = { type: CONTRIBUTION.type, ...this.#drillFields(), value: base64url(this.#random(32)) };
    return { name: "drill-contribution.json", bytes: canonicalBytes(document) };
  }

  /**
   * Make decryption shares of the drill's values (DRL-P2). They are derived here, so nobody can slip a ballot among them.
   *
   * @param {import("./documents.js").Contribution[]} contributions One from every position, in order.
   * @param {Work} work
   * @returns {Promise<InboxFile>}
   */
  async decryptDrill(contributions, work) {
    const seed = drillSeed(this.keys, contributions);
    const values = await this.#prove(drillContexts(this.keys, seed), work);
    const document = { type: DRILL_SHARES.type, ...this.#drillFields(), seed: base64url(seed), values };
    return { name: "drill-shares.json", bytes: canonicalBytes(document) };
  }

  #drillFields() {
    return { version: 1, keys: base64url(this.keys.digest), group: this.trustee.group, member: this.trustee.member };
  }

  /**
   * Make signed decryption shares of a closed ballot box's sums.
   *
   * Spec: DEC, SHR-1, SHR-3, SHR-7
   *
   * @param {import("./decryption-share.js").Closing & {sums: import("./decryption-share.js").Sum[]}} closed From
   *   `Duty.decrypt`, which has made the checks (SHR-5).
   * @param {Work & {machine?: "own" | "common"}} work `common` declares that several trustees use this device.
   * @returns {Promise<InboxFile[]>}
   */
  async decrypt(closed, work) {
    const proofs = await this.#prove(closed.sums.map((sum) => tallyContext(this.keys, closed, sum)), work);
    const own = { type: DECRYPTION_SHARE.type, trustee: this.trustee.id, machine: work.machine ?? "own" };
    return Promise.all(
      closed.sums.map(async (sum, i) => {
        const share = { ...own, ...sumFields(closed, sum), proven: proofs[i] };
        const signature = base64url(await this.#signingKey.sign(shareStatement(share)));
        return { name: `${sum.name}.json`, bytes: canonicalBytes({ ...share, signature }) };
      }),
    );
  }

  /** @param {import("./decryption-proof.js").Context[]} contexts @param {Work} work */
  async #prove(contexts, work) {
    const { keys } = this;
    const jobs = contexts.map((context) => ({ context, mask: toNumber(this.#random(maskBits(keys.shareBits) / 8)) }));
    const fixed = [proofKeyOf(keys), holderOf(keys, this.trustee), this.#secret];
    const calls = split(jobs, Math.max(4, work.pool.size)).map((part) => [...fixed, part]);
    const proofs = await work.pool.map("proveDecryptions", calls, work);
    return proofs.flat().map((proof) => writeProof(keys, proof));
  }
}
