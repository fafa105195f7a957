// SPDX-License-Identifier: Apache-2.0
// The computations on keys that run in workers (RMT-2).

import { proveDecryptions, verifyDecryptions } from "./decryption-proof.js";
import { productSummands } from "./dkg/search.js";
import { combineRoot, rootPower } from "./dkg/square-roots.js";
import { areCoprime, lackTinyFactors, multiplyChunks, primeProduct } from "./dkg/trial-division.js";
import { verifyQuorums } from "./drill.js";
import { Modulus } from "./exponentiation.js";
import { squareChallenges } from "./hashing.js";
import { verifyKeyEquations } from "./key-record.js";
import { deriveFileKey } from "./share-file.js";
import { timeSearch } from "./timing.js";

export const TASKS = {
  /** @param {bigint} base @param {bigint} exponent Public. @param {bigint} n */
  power: (base, exponent, n) => new Modulus(n).power(base, exponent),
  /** @param {bigint} base @param {bigint[]} exponents @param {number} bits @param {bigint} n */
  secretPowers: (base, exponents, bits, n) => new Modulus(n).secretPowers(base, exponents, bits),
  areCoprime,
  combineRoot,
  deriveFileKey,
  lackTinyFactors,
  multiplyChunks,
  primeProduct,
  productSummands,
  proveDecryptions,
  rootPower,
  squareChallenges,
  timeSearch,
  verifyDecryptions,
  verifyKeyEquations,
  verifyQuorums,
};
