// SPDX-License-Identifier: Apache-2.0
// Replicated secret sharing over the integers (Maurer, 2006), with multiplication and shared prime candidates (DKG).
//
// A secret is x = x_0 + Σ x_A over all largest tolerated sets A. The term x_0 is public, and x_A is known to every participant
// outside A. Shares are never sent: the holders of A derive x_A from their common key, so nobody can deal a wrong one.

import { oddPrimes } from "../../../src/arithmetic.js";
import { utf8 } from "../../../src/bytes.js";
import { shake256 } from "../../vendor/noble.js";
import { frame, u32 } from "../hashing.js";
import { bitLength, inverse, mod, product, range, sum, toNumber } from "../numbers.js";

/** @typedef {bigint[]} Shares x_A by the number of A, with 0 for a set that is not held; then x_0, if there is one. Secret. */

/** The function that the specification calls `draw`, for one key and purpose. */
export class PseudorandomFunction {
  #input;
  #counters;

  /** @param {Uint8Array} key Secret. @param {string} purpose */
  constructor(key, purpose) {
    this.#input = frame("evote/v1/circle-draw", [key, utf8(purpose), u32(0), u32(0)]);
    this.#counters = new DataView(this.#input.buffer, this.#input.length - 12);
  }

  /** Return a secret number below 2^bits. @param {number} candidate @param {number} index @param {number} bits */
  draw(candidate, index, bits) {
    this.#counters.setUint32(0, candidate);
    this.#counters.setUint32(8, index);
    return toNumber(shake256(this.#input, { dkLen: Math.ceil(bits / 8) })) >> BigInt(-bits & 7);
  }
}

/** Return all subsets of a list, by size and then lexicographically. @param {number[]} items */
export function subsetsOf(items) {
  /** @type {number[][]} */
  const subsets = [[]];
  for (const subset of subsets)
    for (const item of items) if (item > (subset.at(-1) ?? 0)) subsets.push([...subset, item]);
  return subsets;
}

/**
 * Who holds which additive share. Participants are numbered from 1, and sets from 0.
 *
 * Among an even number, participant 1 counts twice. The total weight is then always odd, so no two tolerated sets cover
 * everybody, and any two shares have a common holder who can multiply them.
 */
export class AccessStructure {
  /** @type {Map<number, {lefts: number[], rights: number[]}[]>} */
  #terms = new Map();

  /** @param {number} size */
  constructor(size) {
    this.participants = range(size, 1);
    this.toleratedWeight = size >> 1;
    this.sets = subsetsOf(this.participants).filter((subset) => this.weight(subset) === this.toleratedWeight);
    /** For each set, those who are not in it. The first is its leader. */
    this.holders = this.sets.map((set) => this.participants.filter((j) => !set.includes(j)));
    this.nonLeaders = this.participants.filter((j) => !this.ledBy(j).length);
  }

  /** @param {number[]} coalition */
  weight(coalition) {
    return coalition.length + Number(this.participants.length % 2 === 0 && coalition.includes(1));
  }

  /** Return the sets that all these participants hold. @param {...number} participants */
  heldBy(...participants) {
    return range(this.sets.length).filter((set) => participants.every((j) => this.holders[set].includes(j)));
  }

  /** @param {number} participant */
  ledBy(participant) {
    return range(this.sets.length).filter((set) => this.holders[set][0] === participant);
  }

  /**
   * Return the terms x_A·y_C of a product for which a participant is the lowest who holds both shares.
   *
   * They come in blocks that take one multiplication each: the sum over `lefts` times the sum over `rights`.
   *
   * @param {number} participant
   */
  productTerms(participant) {
    let terms = this.#terms.get(participant);
    if (terms) return terms;
    const sets = [...this.sets, []]; // everybody holds the public term
    /** @type {Map<string, {lefts: number[], rights: number[]}>} */
    const blocks = new Map();
    sets.forEach((leftSet, left) => {
      const holders = this.participants.filter((j) => !leftSet.includes(j));
      const rights = range(sets.length).filter((right) => holders.find((j) => !sets[right].includes(j)) === participant);
      const block = blocks.get(String(rights)) ?? { lefts: [], rights };
      block.lefts.push(left);
      if (rights.length) blocks.set(String(rights), block);
    });
    this.#terms.set(participant, (terms = [...blocks.values()]));
    return terms;
  }
}

/** @type {AccessStructure[]} */
const structures = [];

/** @param {number} size The number of participants. */
export const accessStructure = (size) => (structures[size] ??= new AccessStructure(size));

/**
 * All that a participant needs to derive their shares, in a form that can be sent to a worker.
 *
 * @typedef {object} SharingKeys
 * @property {number} size The number of participants.
 * @property {number} index This participant's.
 * @property {number} bits Of n.
 * @property {Map<number, Uint8Array>} setKeys K_A for every set that this participant holds; secret.
 */

const SIEVED_PRIMES = oddPrimes(100).map(BigInt);
/** M: candidates are drawn in steps that keep their residues modulo 8 and the primes below 100. */
const STEP = 8n * product(SIEVED_PRIMES);
/** Each is 1 modulo its prime, and 0 modulo 8 and the other primes. */
const CRT_BASIS = SIEVED_PRIMES.map((prime) => (STEP / prime) * inverse(STEP / prime, prime));
/** Makes a mask uniform modulo the modulus, to within 2^-128. */
const MASK_SLACK_BITS = 128;

/** One participant's side of the sharing: derives their shares, and multiplies shared numbers. */
export class ReplicatedShares {
  #setKeys;
  #freeBits;
  /** @type {Map<string, PseudorandomFunction[]>} */
  #functions = new Map();

  /** @param {SharingKeys} keys */
  constructor({ size, index, bits, setKeys }) {
    this.#setKeys = setKeys;
    this.index = index;
    this.bits = bits;
    this.structure = accessStructure(size);
    this.held = this.structure.heldBy(index);
    this.led = this.structure.ledBy(index);
    // F: short enough that the sum of all shares never carries into a prime's two top bits.
    this.#freeBits = bits / 2 - 4 - bitLength(BigInt(this.structure.sets.length)) - bitLength(STEP);
    const odd = STEP / 8n;
    const first = (((3n << BigInt(bits / 2 - 2)) + odd - 1n) / odd) * odd;
    /** p_0 and q_0. They set the two top bits and the residue modulo 8, and are 0 modulo the small primes. */
    this.publicTerms = [3n, 7n].map((residue) => first + odd * mod((residue - first) * inverse(odd, 8n), 8n));
  }

  /** @param {number} set One that is held. @param {string} purpose @param {number} candidate @param {number} index @param {number} bits */
  draw(set, purpose, candidate, index, bits) {
    const functions = this.#functions.get(purpose) ?? [];
    this.#functions.set(purpose, functions);
    functions[set] ??= new PseudorandomFunction(/** @type {Uint8Array} */ (this.#setKeys.get(set)), purpose);
    return functions[set].draw(candidate, index, bits);
  }

  /**
   * Make this participant's shares of a number.
   *
   * @param {(set: number) => bigint} shareOf
   * @param {bigint} [publicTerm]
   * @returns {Shares}
   */
  make(shareOf, publicTerm = 0n) {
    const shares = new Array(this.structure.sets.length).fill(0n);
    for (const set of this.held) shares[set] = shareOf(set);
    shares.push(publicTerm);
    return shares;
  }

  /**
   * Return a set's share of a candidate prime. Each small prime belongs to one set, whose share alone fixes the candidate's
   * residue, and makes it neither 0 nor 1. Avoiding 0 shortens the search; avoiding 1 keeps small factors out of φ(n)/4.
   *
   * @param {number} set
   * @param {"p" | "q"} factor
   * @param {number} candidate
   */
  factorShare(set, factor, candidate) {
    const drawn = this.draw(set, factor, candidate, 0, this.#freeBits + 256);
    let [digits, low] = [drawn >> BigInt(this.#freeBits), 0n];
    for (let i = set; i < SIEVED_PRIMES.length; i += this.structure.sets.length) {
      const radix = SIEVED_PRIMES[i] - 2n;
      low += ((digits % radix) + 2n) * CRT_BASIS[i];
      digits /= radix;
    }
    return BigInt.asUintN(this.#freeBits, drawn) * STEP + (low % STEP);
  }

  /** Return the shares of p and of q. @param {number} candidate */
  factors(candidate) {
    return /** @type {const} */ (["p", "q"]).map((factor, i) =>
      this.make((set) => this.factorShare(set, factor, candidate), this.publicTerms[i]),
    );
  }

  /**
   * Return this participant's summand of x·y + addend. Everybody's summands add up to that, and reveal nothing else.
   *
   * @param {Shares} x
   * @param {Shares} y
   * @param {bigint} modulus
   * @param {string} purpose With `candidate`, it selects the masks. No pair may serve two different products.
   * @param {number} candidate
   * @param {Shares} [addend] Its public term is ignored.
   */
  productSummand(x, y, modulus, purpose, candidate, addend) {
    const bits = bitLength(modulus) + MASK_SLACK_BITS;
    let total = addend ? sum(this.led.map((set) => addend[set])) : 0n;
    for (const { lefts, rights } of this.structure.productTerms(this.index))
      total += sum(lefts.map((set) => x[set])) * sum(rights.map((set) => y[set]));
    // A sharing of zero: the holders of each set form a ring, in which each adds their own mask and subtracts the next
    // holder's. A coalition inside A cannot remove the masks that come from K_A.
    for (const set of this.held) {
      const holders = this.structure.holders[set];
      const next = holders[(holders.indexOf(this.index) + 1) % holders.length];
      total += this.draw(set, purpose, candidate, this.index, bits) - this.draw(set, purpose, candidate, next, bits);
    }
    return mod(total, modulus);
  }
}
