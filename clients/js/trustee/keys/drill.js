// SPDX-License-Identifier: Apache-2.0
// The drill: a test decryption of 48 values that nobody chose, which shows that every required quorum can decrypt (DRL).

import { base64url, readBase64url } from "../../src/bytes.js";
import { readDocument } from "../../src/documents.js";
import { holderOf, proofKeyOf, readProof } from "./decryption-proof.js";
import { DRILL, DRILL_VALUES } from "./documents.js";
import { ensure } from "./errors.js";
import { Modulus } from "./exponentiation.js";
import { framedDigest, hashToUnit, u32 } from "./hashing.js";
import { isUnit, product, range, toBytes } from "./numbers.js";
import { split } from "./work.js";

/**
 * @typedef {import("./key-record.js").KeyRecord} KeyRecord
 * @typedef {import("./key-record.js").Position} Position
 * @typedef {import("./decryption-proof.js").Context} Context
 * @typedef {import("./work.js").Work} Work
 */

/** @param {Position} one @param {Position} other */
export const isSamePosition = (one, other) => one.group === other.group && one.member === other.member;

/** Tell whether there is one document for each position of this key, in order. @param {KeyRecord} keys @param {(Position & {keys: string})[]} posted */
const coversEveryPosition = (keys, posted) =>
  posted.length === keys.positions.length &&
  posted.every((document, i) => isSamePosition(document, keys.positions[i]) && document.keys === base64url(keys.digest));

/**
 * Return the label from which the drill's values are derived.
 *
 * Spec: DRL-1, DRL-2
 *
 * @param {KeyRecord} keys
 * @param {import("./documents.js").Contribution[]} contributions
 */
export function drillSeed(keys, contributions) {
  ensure(coversEveryPosition(keys, contributions), "DRL-1");
  return framedDigest("evote/v1/drill-values", [keys.digest, ...contributions.map(({ value }) => readBase64url(value))]);
}

/** Derive the drill's values, each with what binds its proofs (DRL-2). @param {KeyRecord} keys @param {Uint8Array} seed @returns {Context[]} */
export const drillContexts = (keys, seed) =>
  range(DRILL_VALUES, 1).map((k) => {
    const value = hashToUnit(keys.n, seed, k);
    return { domain: "evote/v1/drill", items: [keys.digest, u32(k), toBytes(value, keys.bits / 8)], value };
  });

/**
 * Verify some positions' shares of the drill's values, and return their proofs by position and value.
 *
 * Spec: DRL-3
 *
 * @param {KeyRecord} keys
 * @param {Uint8Array} seed
 * @param {Context[]} contexts
 * @param {import("./documents.js").DrillShares[]} posted Of positions of this key; otherwise untrusted.
 * @param {Work} work
 */
export async function verifyDrillShares(keys, seed, contexts, posted, work) {
  for (const shares of posted) ensure(shares.seed === base64url(seed), "DRL-3", "invalid", `${shares.group}.${shares.member}`);
  const holders = posted.map((shares) => holderOf(keys, shares));
  const proofs = posted.map(({ values }) => values.map((proven) => readProof(keys, proven)));
  // A batch holds all shares of a value, because equal bases need only one exponentiation.
  const batches = split(range(DRILL_VALUES), Math.max(2, work.pool.size)).map((values) => [
    proofKeyOf(keys),
    values.flatMap((k) => holders.map((holder, i) => ({ holder, context: contexts[k], proof: proofs[i][k] }))),
  ]);
  await work.pool.map("verifyDecryptions", batches, work);
  return proofs;
}

/**
 * Verify `drill.json`.
 *
 * Spec: DRL-1 to DRL-5
 *
 * @param {KeyRecord} keys Verified.
 * @param {Uint8Array} bytes Untrusted.
 * @param {Work} work
 * @throws {import("../../src/errors.js").Refused}
 */
export async function verifyDrill(keys, bytes, work) {
  const { pool, signal } = work;
  const drill = readDocument(bytes, DRILL);
  ensure(drill.keys === base64url(keys.digest), "DRL-1");
  const seed = drillSeed(keys, drill.contributions);
  const contexts = drillContexts(keys, seed);
  ensure(coversEveryPosition(keys, drill.shares), "DRL-3");
  const proofs = await verifyDrillShares(keys, seed, contexts, drill.shares, { pool, signal });
  const roots = drill.roots.map((root) => keys.readNumber(root));
  // DRL-4. This cannot be batched: the drill exists to catch a modulus with elements of small order.
  ensure(roots.every((root) => isUnit(root, keys.n)), "DRL-4");
  const raised = await pool.map("power", roots.map((root) => [root, keys.n, keys.n]), work);
  ensure(raised.every((value, k) => value === contexts[k].value), "DRL-4");
  const quorums = requiredQuorums(keys);
  const calls = roots.map((root, k) => [keys.n, keys.delta, quorums, root, proofs.map((byValue) => byValue[k].share)]);
  await pool.map("verifyQuorums", calls, { signal });
}

/** @typedef {{name: string, coefficients: Map<number, bigint>}} Quorum λ of SHR-6, by the index of each member's position. */

/** Return the base quorum, and every quorum that differs from it in one member. @param {KeyRecord} keys @returns {Quorum[]} */
function requiredQuorums(keys) {
  const { positions, delta, groups } = keys;
  const base = positions.filter(({ group, member }) => member <= groups[group - 1].threshold);
  const swapped = base.flatMap((leaves) =>
    positions
      .filter((joins) => joins.group === leaves.group && !base.includes(joins))
      .map((joins) => positions.filter((position) => position === joins || (position !== leaves && base.includes(position)))),
  );
  return [base, ...swapped].map((members) => {
    const lagrange = (/** @type {Position} */ { group, member }) => {
      const others = members.filter((other) => other.group === group && other.member !== member).map((other) => other.member);
      return (delta * product(others.map(BigInt))) / product(others.map((other) => BigInt(other - member)));
    };
    return {
      name: members.map(({ group, member }) => `${group}.${member}`).join(" "),
      coefficients: new Map(members.map((position) => [positions.indexOf(position), lagrange(position)])),
    };
  });
}

/**
 * Check that every quorum's shares of one value combine to its root. This runs in a worker.
 *
 * Spec: DRL-5
 *
 * @param {bigint} n
 * @param {bigint} delta
 * @param {Quorum[]} quorums
 * @param {bigint} root
 * @param {bigint[]} shares Units, by position.
 */
export function verifyQuorums(n, delta, quorums, root, shares) {
  const modulus = new Modulus(n);
  const expected = modulus.power(root, 4n * delta * delta);
  for (const { name, coefficients } of quorums) {
    // Terms with a negative coefficient go to the other side, which avoids inverses.
    const side = (/** @type {bigint} */ sign) =>
      modulus.multiPower(Array.from(coefficients, ([i, lambda]) => [shares[i], sign * lambda > 0n ? 2n * sign * lambda : 0n]));
    ensure(side(1n) === modulus.multiply(expected, side(-1n)), "DRL-5", "invalid", name);
  }
}
