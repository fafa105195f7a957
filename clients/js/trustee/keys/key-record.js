// SPDX-License-Identifier: Apache-2.0
// The election key, `keys.json`, and the signatures of those who generated it, `circle.json` (KEY, MOD, DKG-9).

import { base64url, hex, readBase64url, utf8 } from "../../src/bytes.js";
import { readDocument } from "../../src/documents.js";
import { isUsableKey, verifySignature } from "../../src/ed25519.js";
import { hasValidShareBits, verifyModulus } from "../../src/key.js";
import { KEYS } from "../../src/kinds.js";
import { sha256 } from "../vendor/noble.js";
import { CIRCLE } from "./documents.js";
import { ensure } from "./errors.js";
import { Modulus } from "./exponentiation.js";
import { commitmentRoot, framedDigest } from "./hashing.js";
import { bitLength, factorial, isUnit, range, toBytes, toNumber } from "./numbers.js";
import { areDistinct, areNamesDistinct, isQuorum, isWellFormed, sizeOf } from "./policy.js";

/**
 * @typedef {{group: number, member: number}} Position Of a key share; both count from 1.
 * @typedef {Position & {id: string, name: string, role: string, key: Uint8Array}} Trustee
 * @typedef {import("../../src/kinds.js").Keys & {groups: {commitments: string[]}[]}} KeysDocument
 */

/** Return the length of n in a known parameter set. @param {string} parameters Such as `evote-3072`. */
export const modulusBits = (parameters) => Number(parameters.split("-")[1]);

/** Return v, the base of all commitments to key shares (KEY-2). @param {bigint} n @param {bigint} delta */
export const commitmentBase = (n, delta) => new Modulus(n).power(commitmentRoot(n), 2n * delta);

/** `keys.json` with what follows from it. Only `verifyKeyRecord` shows that it is a valid key. */
export class KeyRecord {
  /** @type {bigint | undefined} */
  #base;

  /** @param {Uint8Array} bytes @param {KeysDocument} document Read from these bytes. */
  constructor(bytes, document) {
    this.bytes = bytes;
    this.document = document;
    /** The key's fingerprint. */
    this.digest = sha256(bytes);
    this.bits = modulusBits(document.parameters);
    const modulus = readBase64url(document.modulus);
    this.n = toNumber(modulus);
    ensure(modulus.length === this.bits / 8 && bitLength(this.n) === this.bits && this.n & 1n, "MOD-1");
    this.shareBits = document.share_bits;
    this.delta = factorial(Math.max(...document.groups.map(({ size }) => size)));
    /** @type {Trustee[]} */
    this.trustees = document.groups.flatMap(({ trustees }, g) =>
      trustees.map(({ index, key, ...person }) => ({ ...person, key: readBase64url(key), group: g + 1, member: index })),
    );
    /** In order of group, then member. @type {Position[]} */
    this.positions = document.groups.flatMap(({ size }, g) => range(size, 1).map((member) => ({ group: g + 1, member })));
  }

  /** v, the base of the commitments. */
  get base() {
    return (this.#base ??= commitmentBase(this.n, this.delta));
  }

  /** The groups, in the form of a key policy. */
  get groups() {
    return this.document.groups.map(({ id, threshold, trustees }) => ({ id, threshold, members: trustees }));
  }

  /** @param {string} id */
  trustee(id) {
    return this.trustees.find((trustee) => trustee.id === id);
  }

  /** Tell whether these trustees are a lawful quorum (RES-3). @param {Iterable<string>} ids */
  isQuorum(ids) {
    return isQuorum(this.groups, [...ids]);
  }

  /** Read a number that has the width of n (PAR-3). @param {string} text In base64url. */
  readNumber(text, width = this.bits / 8) {
    const bytes = readBase64url(text);
    ensure(bytes.length === width, "PAR-3");
    return toNumber(bytes);
  }

  /** @param {bigint} value */
  writeNumber(value, width = this.bits / 8) {
    return base64url(toBytes(value, width));
  }

  /** @param {number} group From 1. */
  commitments(group) {
    return this.document.groups[group - 1].commitments.map((text) => this.readNumber(text));
  }

  /** Derive v^s for the key share s of a position, by Horner's rule in the exponent (KEY-4). @param {Position} position */
  verificationKey({ group, member }) {
    const modulus = new Modulus(this.n);
    return this.commitments(group).reduceRight((value, next) => modulus.multiply(modulus.power(value, BigInt(member)), next), 1n);
  }
}

/** Read `keys.json` without verifying it. @param {Uint8Array} bytes Untrusted. */
export const readKeyRecord = (bytes) => new KeyRecord(bytes, /** @type {KeysDocument} */ (readDocument(bytes, KEYS)));

/** The fingerprints of the keys that have passed `verifyKeyEquations`, which takes seconds. @type {Set<string>} */
const verified = new Set();

/**
 * Verify `keys.json`, from a dealer or from a distributed key generation.
 *
 * Spec: KEY-6, KEY-7, KEY-8, KEY-14, MOD
 *
 * @param {Uint8Array} bytes Untrusted.
 * @param {import("./policy.js").KeyPlan | undefined} plan The manifest or invitation that the key must follow.
 * @param {import("./work.js").Work} work
 * @throws {import("../../src/errors.js").Refused}
 */
export async function verifyKeyRecord(bytes, plan, { pool, signal }) {
  const document = /** @type {KeysDocument} */ (readDocument(bytes, KEYS));
  if (plan) {
    ensure(document.mode === plan.mode, "KEY-14");
    const dealt = document.groups.map((group) => describe({ ...group, members: group.trustees }, group.size));
    const planned = plan.policy.groups.map((group) => describe(group, sizeOf(group)));
    ensure(document.parameters === plan.parameters && JSON.stringify(dealt) === JSON.stringify(planned), "KEY-8");
  }
  const keys = new KeyRecord(bytes, document);
  if (!verified.has(hex(keys.digest))) await pool.run("verifyKeyEquations", [bytes], { signal });
  verified.add(hex(keys.digest));
  return keys;
}

/** @param {import("./policy.js").Group} group @param {number} size */
const describe = ({ id, threshold, members }, size) =>
  [id, threshold, size, members.map((member) => [member.index, member.id, member.name, member.role])];

/** The part of `verifyKeyRecord` that depends on no plan, and runs in a worker. @param {Uint8Array} bytes */
export async function verifyKeyEquations(bytes) {
  const keys = readKeyRecord(bytes);
  const { n, bits, document, trustees } = keys;
  // KEY-7. Counts, ranges and units; one safe signing key for each trustee.
  ensure(hasValidShareBits(document, bits), "KEY-7");
  keys.groups.forEach((group, g) => {
    const commitments = keys.commitments(g + 1);
    const complete = isWellFormed(group) && sizeOf(group) === document.groups[g].size && commitments.length === group.threshold;
    // A square root of 1 commits to the coefficient 0, which would lower the threshold.
    ensure(complete && commitments.every((value) => isUnit(value, n) && value ** 2n % n !== 1n), "KEY-7", "invalid", group.id);
  });
  ensure(areDistinct(trustees.map(({ id }) => id)) && areDistinct(trustees.map(({ key }) => hex(key))), "KEY-7");
  for (const { id, key } of trustees) ensure(isUsableKey(key), "KEY-7", "invalid", id);
  await verifyModulus(/** @type {import("../../src/key.js").PublicKey} */ ({ n, bits }), document.certificate);
  // KEY-6. The committed secrets add up to 1/n in the exponent of v.
  const modulus = new Modulus(n);
  const constants = range(document.groups.length, 1).map((group) => keys.commitments(group)[0]);
  ensure(modulus.power(modulus.product(constants), n) === keys.base, "KEY-6");
}

/** Return what a trustee signs to be absent from a key generation. @param {string} trustee */
export const absenceStatement = (trustee) => framedDigest("evote/v1/circle-absent", [utf8(trustee)]);

/** Return what every participant signs in DKG-P11. @param {import("./documents.js").Circle} circle */
export const circleStatement = (circle) =>
  framedDigest("evote/v1/circle-joined", [
    readBase64url(circle.attempt),
    readBase64url(circle.keys),
    Uint8Array.of(Number(circle.accepts_unreviewed)),
    ...circle.participants.flatMap(({ name, trustee, key }) => [utf8(name), utf8(trustee), readBase64url(key)]),
  ]);

/**
 * Verify `circle.json`, and return it. Whoever shows it must list trustees, observers and absent trustees apart.
 *
 * Spec: DKG-9
 *
 * @param {KeyRecord} keys Verified.
 * @param {Uint8Array} bytes Untrusted.
 * @throws {import("../../src/errors.js").Refused}
 */
export async function verifyCircle(keys, bytes) {
  const circle = readDocument(bytes, CIRCLE);
  const { participants, absent } = circle;
  // 1. This key, and the bureau's consent.
  ensure(keys.document.ceremony === "distributed" && circle.keys === base64url(keys.digest), "DKG-9");
  ensure(keys.document.mode !== "REAL" || circle.accepts_unreviewed, "DKG-9", "no-consent");
  // 2. Every trustee once.
  const present = participants.filter(({ trustee }) => trustee);
  const listed = [...present, ...absent].map(({ trustee }) => trustee);
  ensure(present.length && listed.length === keys.trustees.length, "DKG-9");
  ensure(keys.trustees.every(({ id }) => listed.includes(id)), "DKG-9");
  const trusteeOf = (/** @type {string} */ id) => /** @type {Trustee} */ (keys.trustee(id));
  for (const { trustee, name, key } of present)
    ensure(trusteeOf(trustee).name === name && base64url(trusteeOf(trustee).key) === key, "DKG-9");
  // 3 and 4. Distinct keys and names. `verifySignature` refuses an observer's unsafe key.
  const observers = participants.filter(({ trustee }) => !trustee).map(({ key }) => key);
  ensure(areDistinct([...observers, ...keys.trustees.map(({ key }) => base64url(key))]), "DKG-9");
  ensure(areNamesDistinct(participants, keys.trustees), "DKG-9");
  // 5. Signatures.
  const statement = circleStatement(circle);
  for (const { name, key, signature } of participants)
    ensure(await verifySignature(readBase64url(key), statement, readBase64url(signature)), "DKG-9", "invalid", name);
  for (const { trustee, signature } of absent) {
    const { name, key } = trusteeOf(trustee);
    ensure(await verifySignature(key, absenceStatement(trustee), readBase64url(signature)), "DKG-9", "invalid", name);
  }
  return circle;
}
