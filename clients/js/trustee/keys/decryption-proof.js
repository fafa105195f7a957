// SPDX-License-Identifier: Apache-2.0
// Decryption shares, and the proof that they were made with the committed key share (DEC). This runs in workers.
//
// Statement  context, X, position (g, i), verification key v_gi, decryption share X_gi
// Witness    key share s
// Relation   X_gi² = (X^(4Δ))^s and v_gi = v^s, up to a factor of small order

import { oddPrimes } from "../../src/arithmetic.js";
import { ensure } from "./errors.js";
import { Modulus } from "./exponentiation.js";
import { framedDigest, u32 } from "./hashing.js";
import { isUnit, randomBytes, toBytes, toNumber } from "./numbers.js";

/**
 * @typedef {{n: bigint, bits: number, delta: bigint, base: bigint, shareBits: number}} ProofKey The numbers of a `KeyRecord`.
 * @typedef {import("./key-record.js").Position & {verificationKey: bigint}} Holder
 * @typedef {{domain: string, items: Uint8Array[], value: bigint}} Context X, and the tally or drill that it belongs to.
 * @typedef {{share: bigint, t1: bigint, t2: bigint, z: bigint}} Proof With its decryption share.
 * @typedef {{holder: Holder, context: Context, proof: Proof}} Claim
 * @typedef {{check: string, subject: string, left: [bigint, bigint][], right: [bigint, bigint][]}} Equation
 * @typedef {import("./key-record.js").KeyRecord} KeyRecord
 */

/** The mask is longer than e·s by 128 bits: a shorter one would reveal the key share. @param {number} shareBits */
export const maskBits = (shareBits) => shareBits + 256 + 128;

/** @param {KeyRecord} keys @returns {ProofKey} */
export const proofKeyOf = ({ n, bits, delta, base, shareBits }) => ({ n, bits, delta, base, shareBits });

/** @param {KeyRecord} keys @param {import("./key-record.js").Position} position @returns {Holder} */
export const holderOf = (keys, { group, member }) => ({ group, member, verificationKey: keys.verificationKey({ group, member }) });

/** @param {KeyRecord} keys */
const responseWidth = (keys) => Math.ceil((maskBits(keys.shareBits) + 1) / 8);

/** @param {KeyRecord} keys @param {import("./documents.js").ProvenShare} proven @returns {Proof} */
export const readProof = (keys, proven) => ({
  share: keys.readNumber(proven.share),
  t1: keys.readNumber(proven.value_commitment),
  t2: keys.readNumber(proven.key_commitment),
  z: keys.readNumber(proven.response, responseWidth(keys)),
});

/** @param {KeyRecord} keys @param {Proof} proof @returns {import("./documents.js").ProvenShare} */
export const writeProof = (keys, { share, t1, t2, z }) => ({
  share: keys.writeNumber(share),
  value_commitment: keys.writeNumber(t1),
  key_commitment: keys.writeNumber(t2),
  response: keys.writeNumber(z, responseWidth(keys)),
});

/** @param {ProofKey} key @param {Holder} holder @param {Context} context @param {Omit<Proof, "z">} proof */
function challenge({ bits }, { group, member, verificationKey }, { domain, items }, { share, t1, t2 }) {
  const numbers = [verificationKey, share, t1, t2].map((value) => toBytes(value, bits / 8));
  return toNumber(framedDigest(domain, [...items, u32(group), u32(member), ...numbers]));
}

/**
 * Compute and prove one trustee's decryption shares of several values.
 *
 * Spec: DEC-P2, DEC-P3
 *
 * @param {ProofKey} key
 * @param {Holder} holder
 * @param {bigint} secret The key share.
 * @param {{context: Context, mask: bigint}[]} jobs Each mask is secret, uniform below 2^maskBits, and used once.
 * @returns {Proof[]}
 */
export function proveDecryptions(key, holder, secret, jobs) {
  const [modulus, bits] = [new Modulus(key.n), maskBits(key.shareBits)];
  const keyCommitments = modulus.secretPowers(key.base, jobs.map(({ mask }) => mask), bits);
  return jobs.map(({ context, mask }, i) => {
    const [signed, t1] = modulus.secretPowers(modulus.power(context.value, 2n * key.delta), [secret, 2n * mask], bits + 1);
    const committed = { share: 2n * signed < key.n ? signed : key.n - signed, t1, t2: keyCommitments[i] };
    return { ...committed, z: mask + challenge(key, holder, context, committed) * secret };
  });
}

/** A refusal's subject is the position, as "group.member". @param {Holder} holder */
const subjectOf = ({ group, member }) => `${group}.${member}`;

/**
 * Check all of a decryption share but its equations.
 *
 * Spec: DEC-1, DEC-2
 *
 * @param {ProofKey} key
 * @param {Claim} claim The proof is untrusted.
 * @throws {import("../../src/errors.js").Refused}
 */
export function verifyRanges({ n, shareBits }, { holder, proof: { share, t1, t2, z } }) {
  const inRange = [share, t1, t2].every((value) => value < n) && !(z >> BigInt(maskBits(shareBits) + 1));
  ensure(inRange && isUnit((share * t1 * t2) % n, n), "DEC-1", "invalid", subjectOf(holder));
  ensure(2n * share < n, "DEC-2", "invalid", subjectOf(holder));
}

/**
 * Verify decryption shares in one batch.
 *
 * Spec: DEC-1 to DEC-5
 *
 * @param {ProofKey} key
 * @param {Claim[]} claims The proofs are untrusted.
 * @throws {import("../../src/errors.js").Refused}
 */
export function verifyDecryptions(key, claims) {
  for (const claim of claims) verifyRanges(key, claim);
  verifyEquations(new Modulus(key.n), claims.map((claim) => equationsOf(key, claim)));
}

/** @param {ProofKey} key @param {Claim} claim @returns {Equation[]} */
function equationsOf(key, { holder, context, proof }) {
  const { share, t1, t2, z } = proof;
  const subject = subjectOf(holder);
  const e = challenge(key, holder, context, proof);
  return [
    { check: "DEC-3", subject, left: [[context.value, 4n * key.delta * z]], right: [[t1, 1n], [share, 2n * e]] },
    { check: "DEC-4", subject, left: [[key.base, z]], right: [[t2, 1n], [holder.verificationKey, e]] },
  ]; // prettier-ignore
}

/**
 * Refuse the first proof whose equations do not hold. A batch that fails is halved down to single proofs, for which the rule decides.
 *
 * @param {Modulus} modulus
 * @param {Equation[][]} proofs
 */
function verifyEquations(modulus, proofs) {
  if (proofs.length > 1) {
    if (batchHolds(modulus, proofs.flat())) return;
    verifyEquations(modulus, proofs.slice(0, proofs.length >> 1));
    verifyEquations(modulus, proofs.slice(proofs.length >> 1));
    return;
  }
  for (const { check, subject, left, right } of proofs.flat()) {
    const [one, other] = [left, right].map((terms) => modulus.power(modulus.multiPower(terms), 2n));
    ensure(one === other || areEqualUpToSmallOrder(modulus, one, other), check, "invalid", subject);
  }
}

/**
 * Test a random combination of equations (DEC-5). Each gets its own exponent: with a common one, two errors could cancel.
 *
 * @param {Modulus} modulus
 * @param {Equation[]} equations
 */
function batchHolds(modulus, equations) {
  const weights = equations.map(() => toNumber(randomBytes(16)) + 1n);
  const [left, right] = /** @type {const} */ (["left", "right"]).map((side) => {
    /** @type {Map<bigint, bigint>} */
    const exponents = new Map();
    equations.forEach((equation, i) => {
      for (const [base, exponent] of equation[side]) exponents.set(base, (exponents.get(base) ?? 0n) + weights[i] * exponent);
    });
    return modulus.power(modulus.multiPower(exponents), 2n);
  });
  return left === right;
}

/**
 * Tell whether two squares agree after a power by Λ, a multiple of every odd number below 2^10. Only a malformed modulus
 * has elements of such orders. A batch can pass them by chance, so the rule must not be stricter.
 *
 * @param {Modulus} modulus
 * @param {bigint} one
 * @param {bigint} other
 */
function areEqualUpToSmallOrder(modulus, one, other) {
  let lambda = 1n;
  for (const prime of oddPrimes(1024)) for (let power = prime; power < 1024; power *= prime) lambda *= BigInt(prime);
  return modulus.power(one, lambda) === modulus.power(other, lambda);
}
