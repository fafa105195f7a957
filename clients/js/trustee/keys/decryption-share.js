// SPDX-License-Identifier: Apache-2.0
// A trustee's published decryption share of one sum of ballots (SHR).

import { base64url, readBase64url, u64be, utf8 } from "../../src/bytes.js";
import { canonicalBytes, readDocument } from "../../src/documents.js";
import { verifySignature } from "../../src/ed25519.js";
import { holderOf, proofKeyOf, readProof, verifyRanges } from "./decryption-proof.js";
import { DECRYPTION_SHARE } from "./documents.js";
import { ensure } from "./errors.js";
import { framedDigest } from "./hashing.js";
import { toBytes } from "./numbers.js";

/**
 * @typedef {{electionId: Uint8Array, size: number, root: Uint8Array}} Closing The election and its closing checkpoint.
 * @typedef {{name: string, version: 1 | 2, ciphertext: bigint}} Sum Computed on this device, from verified ballots.
 * @typedef {import("./decryption-proof.js").Claim} Claim
 * @typedef {import("./key-record.js").KeyRecord} KeyRecord
 */

/**
 * Return what binds a decryption proof to one sum of one closed ballot box.
 *
 * @param {KeyRecord} keys
 * @param {Closing} closing
 * @param {Sum} sum
 * @returns {import("./decryption-proof.js").Context}
 */
export const tallyContext = (keys, { electionId, size, root }, { name, ciphertext }) => ({
  domain: "evote/v1/decryption",
  items: [electionId, u64be(size), root, utf8(name), toBytes(ciphertext, keys.bits / 4)],
  value: ciphertext % keys.n,
});

/** Return the fields by which a decryption share names its sum (SHR-1). @param {Closing} closing @param {Sum} sum */
export const sumFields = ({ electionId, size, root }, { name, version }) => ({
  version,
  election: base64url(electionId),
  closing_size: size,
  closing_root: base64url(root),
  unit: name,
});

/** Return what a trustee signs of a decryption share (SHR-3). @param {object} share */
export const shareStatement = (share) => framedDigest("evote/v1/share", [canonicalBytes({ ...share, signature: "" })]);

/**
 * Check all of a published decryption share but the equations of its proof, and return what is left for `verifyClaims`.
 *
 * Spec: SHR-1 to SHR-3, DEC-1, DEC-2
 *
 * @param {KeyRecord} keys Verified.
 * @param {Uint8Array} bytes Untrusted.
 * @param {Closing} closing
 * @param {Sum} sum
 * @returns {Promise<Claim>}
 * @throws {import("../../src/errors.js").Refused}
 */
export async function readClaim(keys, bytes, closing, sum) {
  const share = readDocument(bytes, DECRYPTION_SHARE);
  const named = Object.entries(sumFields(closing, sum));
  ensure(named.every(([field, value]) => Reflect.get(share, field) === value), "SHR-1", "invalid", share.trustee);
  const trustee = keys.trustee(share.trustee);
  ensure(trustee, "SHR-2", "invalid", share.trustee);
  ensure(await verifySignature(trustee.key, shareStatement(share), readBase64url(share.signature)), "SHR-3", "invalid", trustee.id);
  const claim = { holder: holderOf(keys, trustee), context: tallyContext(keys, closing, sum), proof: readProof(keys, share.proven) };
  verifyRanges(proofKeyOf(keys), claim);
  return claim;
}

/**
 * Verify the proofs of decryption shares, of any sums, in one batch. A refusal is that of the first wrong one.
 *
 * Spec: DEC-3 to DEC-5
 *
 * @param {KeyRecord} keys Verified.
 * @param {Claim[]} claims From `readClaim`.
 * @param {import("./work.js").Work} work
 * @throws {import("../../src/errors.js").Refused}
 */
export async function verifyClaims(keys, claims, { pool, signal }) {
  if (claims.length > 0) await pool.run("verifyDecryptions", [proofKeyOf(keys), claims], { signal });
}
