// SPDX-License-Identifier: Apache-2.0
// The parts of a verification that run in workers.

import { PairRing, inverse } from "../../src/arithmetic.js";
import { Election } from "../../src/election.js";
import { verifyBundles } from "./batch.js";
import { findForged } from "./credentials.js";
import { readNotes } from "./issuer-files.js";
import { verifyManifest } from "./manifest.js";
import { powerProduct } from "./multiexponentiation.js";
import { verifyList } from "./roll.js";

const TIMED_MILLISECONDS = 100;

/**
 * Read and check a seal, its manifest and its keys. The result arrives as plain values.
 *
 * @param {{ seal: Uint8Array, manifest: Uint8Array, keys: Uint8Array }} files
 * @param {boolean} proposed
 */
async function readElection(files, proposed) {
  const election = await Election.read(files, { unpinned: true }, proposed);
  await verifyManifest(/** @type {import("./manifest.js").Manifest} */ (election.manifest), election.key);
  return election;
}

/** Return a product of powers of units modulo n². @param {[bigint, bigint][]} terms Exponents of either sign. @param {bigint} n */
const multiplyPowers = (terms, n) =>
  powerProduct(terms.map(([base, exponent]) => (exponent < 0n ? [inverse(base, n), -exponent] : [base, exponent])), n);

/** Return Rⁿ modulo n² (OPN-2). @param {bigint} nonce R. @param {bigint} n */
const maskOf = (nonce, n) => new PairRing(n).power(nonce, n);

/** Return the seconds that one multiplication modulo n² takes here. @param {bigint} base @param {bigint} n */
function timeMultiplication(base, n) {
  const ring = new PairRing(n);
  const [factor, start] = [ring.split(base), performance.now()];
  let [product, count] = [factor, 0];
  for (; performance.now() - start < TIMED_MILLISECONDS || count === 0; count++) product = ring.multiply(product, factor);
  return (performance.now() - start) / 1000 / count;
}

export const TASKS = { readElection, verifyBundles, multiplyPowers, maskOf, timeMultiplication, verifyList, readNotes, findForged };
