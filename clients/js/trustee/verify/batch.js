// SPDX-License-Identifier: Apache-2.0
// Verifying bundles of ballots in one batch, and adding them up. This runs in a worker (BRD-12, SEL-5, SUM-1).

import { base64url } from "../../src/bytes.js";
import { sha256 } from "../../src/hashes.js";
import { PublicKey } from "../../src/key.js";
import { verifySelection } from "../../src/selection.js";
import { isUnit, toBytes, toNumber } from "../keys/numbers.js";
import { BallotParser } from "./ballot-parser.js";
import { digestOf } from "./files.js";
import { splitBundle } from "./log.js";
import { powerProduct } from "./multiexponentiation.js";
import { checking, ensure } from "./outcomes.js";

/** @typedef {import("./ballot-parser.js").ParsedBallot} ParsedBallot */

/**
 * What is kept of a bundle's verified ballots. It is a JSON value.
 *
 * @typedef {object} BundleSummary
 * @property {string[]} squares For each ballot, the digest by which copies are found (BAL-4).
 * @property {{ unit: string, weights: number[], products: string[] }[]} units For each unit with ballots: the weight of
 *   each ballot, and for each ciphertext the weighted product, in hexadecimal. A unit recurs if the bundle was verified in parts.
 */

const BATCH_EXPONENT_BYTES = 16;
export const MAX_BALLOT_BYTES = 1 << 20;

/**
 * Verify every ballot of some bundles. Copies are left to the caller, who sees all bundles.
 *
 * @param {{ id: Uint8Array, manifest: import("./manifest.js").Manifest, key: import("./setup.js").KeyValues }} election
 * @param {{ name: string, first: number, digests: string[], bytes: Uint8Array }[]} bundles `first` is the index of the first
 *   entry. `digests` come from the signed log, with "" for an entry that is no ballot. `bytes` are untrusted.
 * @returns {Promise<BundleSummary[]>}
 */
export async function verifyBundles({ id, manifest, key: { n, h, base, bits } }, bundles) {
  const key = new PublicKey(n, h, base, bits);
  const parser = new BallotParser(id, manifest, key);
  const parsed = [];
  for (const { name, first, digests, bytes } of bundles) {
    const ballots = [];
    for (const [i, item] of splitBundle(bytes, 4, digests.length, "BRD-12", name).entries()) {
      const isLogged = item.length ? item.length <= MAX_BALLOT_BYTES && (await digestOf(item)) === digests[i] : !digests[i];
      ensure(isLogged, "BRD-12", name);
      if (item.length) ballots.push(await parser.parse(item, `entry ${first + i}`));
    }
    parsed.push(ballots);
  }
  await verifyProofs(key, parsed.flat());
  return Promise.all(parsed.map((ballots) => summarize(key, ballots)));
}

/**
 * Check SEL-2 and SEL-4. A batch that fails is halved down to single ballots, for which the rule itself decides: the rule
 * forgives factors of small order, and the batch does not.
 *
 * @param {PublicKey} key
 * @param {ParsedBallot[]} ballots
 */
export async function verifyProofs(key, ballots) {
  if (ballots.length === 0 || batchHolds(key, ballots)) return;
  if (ballots.length === 1) {
    const [{ subject, statement, proof }] = ballots;
    await checking(subject, () => verifySelection(statement, proof));
    return;
  }
  await verifyProofs(key, ballots.slice(0, ballots.length >> 1));
  await verifyProofs(key, ballots.slice(ballots.length >> 1));
}

/**
 * Test the batch equation, and that every commitment and ciphertext is a unit.
 *
 * Spec: SEL-5
 *
 * @param {PublicKey} key
 * @param {ParsedBallot[]} ballots
 */
export function batchHolds(key, ballots) {
  const { n, square } = key;
  /** @type {[bigint, bigint][][]} */
  const [left, right] = [[], []];
  let [ofH, ofG, allCiphertexts] = [0n, 0n, 1n];
  for (const { statement, proof } of ballots) {
    const { plan, ciphertexts } = statement;
    const exponents = Array.from({ length: plan.ciphertexts + 1 }, () => 0n);
    for (const [i, rho] of drawBatchExponents(plan.forms.length).entries()) {
      ofH += rho * proof.z[i];
      right.push([proof.a[i], rho]);
      for (const [k, multiple] of plan.forms[i]) exponents[k] += rho * proof.e[i] * multiple;
    }
    ofG += exponents[0];
    for (const [k, ciphertext] of ciphertexts.entries()) {
      const exponent = exponents[k + 1];
      // A negative power changes sides, which saves its inversion. The equation is the same for units.
      if (exponent < 0n) left.push([ciphertext, -exponent]);
      else right.push([ciphertext, exponent]);
      allCiphertexts = (allCiphertexts * ciphertext) % n;
    }
  }
  const rightSide = (powerProduct(right, n) * key.messagePower(ofG)) % square;
  // No batch exponent is 0, so every commitment divides the right side. A ciphertext need not, hence their own product.
  if (!isUnit((rightSide * allCiphertexts) % n, n)) return false;
  const leftSide = powerProduct([[key.base, ofH], ...left], n);
  return leftSide ** 2n % square === rightSide ** 2n % square;
}

/** Draw fresh exponents in [1, 2^128), one for each equation. The ballots are fixed by now. @param {number} count At most 750. */
function drawBatchExponents(count) {
  const size = BATCH_EXPONENT_BYTES;
  const random = crypto.getRandomValues(new Uint8Array(count * size));
  return Array.from({ length: count }, (_, i) => toNumber(random.subarray(i * size, (i + 1) * size)) || 1n);
}

/** @param {PublicKey} key @param {ParsedBallot[]} ballots Verified. @returns {Promise<BundleSummary>} */
async function summarize(key, ballots) {
  const statements = ballots.map((ballot) => ballot.statement);
  const squares = [];
  for (const { ciphertexts } of statements)
    squares.push(base64url(await sha256(toBytes(ciphertexts[0] ** 2n % key.square, key.ciphertextBytes))));
  const units = [...new Set(statements.map((statement) => statement.unit))].map((unit) => {
    const own = statements.filter((statement) => statement.unit === unit);
    const productOf = (/** @type {number} */ k) => powerProduct(own.map(({ ciphertexts, weight }) => [ciphertexts[k], BigInt(weight)]), key.n);
    return { unit, weights: own.map(({ weight }) => weight), products: own[0].ciphertexts.map((_, k) => productOf(k).toString(16)) };
  });
  return { squares, units };
}
