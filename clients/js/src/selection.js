// SPDX-License-Identifier: Apache-2.0
// The proof that a ciphertext holds one vote for one option (SEL).

import { readNumber, u32be, u64be, utf8, writeNumber } from "./bytes.js";
import { gcd, power } from "./arithmetic.js";
import { require } from "./errors.js";
import { framedDigest } from "./hashes.js";
import { CHALLENGE_BITS, ciphertextOf, drawNumber } from "./key.js";

/**
 * What is proved: where the ballot belongs, and its ciphertext.
 *
 * @typedef {object} Statement
 * @property {import("./key.js").PublicKey} key
 * @property {Uint8Array} election Election id.
 * @property {string} contest
 * @property {string} unit
 * @property {number} weight
 * @property {number} options Including the blank option.
 * @property {number} digitBits Bits of a counter (PAR-4).
 * @property {bigint} ciphertext
 */

/** @typedef {{ a: bigint[], e: bigint[], z: bigint[] }} Proof */

/** @typedef {(bits: number) => bigint} Draw Draws a uniform number; test vectors supply their own. */

const CHALLENGES = 1n << BigInt(CHALLENGE_BITS);

/** Return what a ciphertext of option i holds. @param {{ digitBits: number }} statement @param {number} i */
export const messageOf = ({ digitBits }, i) => 1n << BigInt(digitBits * i);

/**
 * Spec: SEL, "Statement"
 *
 * @param {Statement} statement
 * @param {bigint[]} commitments
 */
async function challengeOf(statement, commitments) {
  const { key, election, contest, unit, weight, options, digitBits, ciphertext } = statement;
  const numbers = [ciphertext, ...commitments].map((x) => ciphertextOf(key, x));
  const items = [election, utf8(contest), utf8(unit), u64be(weight), u32be(options), u32be(digitBits)];
  return readNumber(
    await framedDigest("evote/v1/selection", [...items, writeNumber(key.n, key.bits / 8), ...numbers]),
  );
}

/**
 * Prove that a ciphertext holds option `choice`.
 *
 * Spec: SEL-P1 to SEL-P4
 *
 * @param {Statement} statement Its ciphertext is g^(M^choice)·H^alpha.
 * @param {number} choice
 * @param {bigint} alpha
 * @param {object} [means]
 * @param {Draw} [means.draw]
 * @param {(done: number, of: number) => void} [means.progress]
 * @returns {Promise<Proof>}
 */
export async function proveSelection(statement, choice, alpha, { draw = drawNumber, progress } = {}) {
  const { key, options } = statement;
  const table = key.prepare();
  const others = Array.from({ length: options }, (_, i) => i).filter((i) => i !== choice);
  for (;;) {
    /** @type {bigint[]} */
    const e = new Array(options).fill(0n);
    for (const i of others) e[i] = draw(CHALLENGE_BITS);
    const z = e.map((challenge) => {
      for (;;) {
        const response = draw(key.responseBits);
        if (response >= alpha * challenge) return response;
      }
    });
    const a = [];
    for (let i = 0; i < options; i++) {
      const moved = (messageOf(statement, i) - messageOf(statement, choice)) * e[i];
      a.push((table.power(z[i] - alpha * e[i]) * key.messagePower(moved)) % key.square);
      progress?.(i + 1, options);
    }
    const sum = e.reduce((total, challenge) => total + challenge, 0n);
    e[choice] = (((await challengeOf(statement, a)) - sum) % CHALLENGES + CHALLENGES) % CHALLENGES;
    z[choice] += e[choice] * alpha;
    if (z[choice] >> BigInt(key.responseBits) === 0n) return { a, e, z };
  }
}

/**
 * Check a proof by its equations, one by one.
 *
 * Spec: SEL-1 to SEL-4
 *
 * @param {Statement} statement
 * @param {Proof} proof
 * @throws {import("./errors.js").Refused}
 */
export async function verifySelection(statement, { a, e, z }) {
  const { key, options, ciphertext } = statement;
  const wrong = "The ballot does not hold exactly one vote.";
  require(a.length === options && e.length === options && z.length === options, "SEL-1", wrong);
  require([ciphertext, ...a].every((x) => key.isUnit(x)), "SEL-2", wrong);
  require(
    e.every((x) => x < CHALLENGES) && z.every((x) => x >> BigInt(key.responseBits) === 0n),
    "SEL-2",
    wrong,
  );
  const sum = e.reduce((total, challenge) => total + challenge, 0n);
  require(sum % CHALLENGES === (await challengeOf(statement, a)), "SEL-3", wrong);
  const table = key.prepare();
  for (let i = 0; i < options; i++) {
    const branch = (ciphertext * key.messagePower(-messageOf(statement, i))) % key.square;
    const left = table.power(z[i]);
    const right = (a[i] * power(branch, e[i], key.square)) % key.square;
    require(agree(left ** 2n % key.square, right ** 2n % key.square, key.square), "SEL-4", wrong);
  }
}

/**
 * Return whether two squares are equal up to a factor of small order: a multiple of every odd number below 1024 removes it.
 *
 * @param {bigint} x
 * @param {bigint} y
 * @param {bigint} modulus
 */
function agree(x, y, modulus) {
  if (x === y) return true;
  let orders = 1n;
  for (let odd = 3n; odd < 1024n; odd += 2n) orders *= odd / gcd(orders, odd);
  return power(x, orders, modulus) === power(y, orders, modulus);
}
