// SPDX-License-Identifier: Apache-2.0
// Reading one ballot of the log, with every check but the proof's equations (BAL-1 to BAL-3, SEL-1 to SEL-3).
//
// The voter's client has the same checks for one ballot. Its conversions would cost as much as a batch's arithmetic.

import { base64url, u32be, u64be, utf8 } from "../../src/bytes.js";
import { Kind, digest, identifier, list, object, positive, readDocument } from "../../src/documents.js";
import { framedDigest } from "../../src/hashes.js";
import { CHALLENGE_BITS } from "../../src/key.js";
import { MOST, questionsOf } from "../../src/questions.js";
import { toBytes, toNumber } from "../keys/numbers.js";
import { countingOf } from "./manifest.js";
import { Unchecked, Wrong, checking, ensure } from "./outcomes.js";

/**
 * @typedef {object} ParsedBallot
 * @property {string} subject Its place in the log, for findings.
 * @property {import("../../src/selection.js").Statement} statement
 * @property {import("../../src/selection.js").Proof} proof
 */

/** The last character of an incomplete group has its unused bits at zero (ENC-3). By length modulo 4. */
const LAST_CHARACTERS = ["", "", "AQgw", "AEIMQUYcgkosw048"];

/** @type {import("../../src/documents.js").Shape} */
const encoded = (value) =>
  typeof value === "string" &&
  /^[A-Za-z0-9_-]*$/.test(value) &&
  (value.length % 4 === 0 || LAST_CHARACTERS[value.length % 4].includes(value.slice(-1)));

/** @param {number} most */
const proofShape = (most) => object({ a: list(encoded, 2, most), e: list(encoded, 2, most), z: list(encoded, 2, most) });
const PLACE = { election: digest, contest: identifier, unit: identifier, weight: positive };

/** @type {Kind<import("../../src/kinds.js").Ballot>} */
const BALLOT = new Kind("evote/ballot", { ...PLACE, ciphertext: encoded, proof: proofShape(256) }, 1 << 20, {
  2: { ...PLACE, ciphertexts: list(encoded, 1, MOST.ciphertexts), proof: proofShape(MOST.forms) },
});

/** @param {string} text It has the shape `encoded`. */
function decode(text) {
  const characters = atob(text.replaceAll("-", "+").replaceAll("_", "/"));
  const bytes = new Uint8Array(characters.length);
  for (let i = 0; i < bytes.length; i++) bytes[i] = characters.charCodeAt(i);
  return bytes;
}

/** Reads the ballots of one election. */
export class BallotParser {
  #election;
  #manifest;
  #key;
  #modulus;
  /** Plans are made when a ballot first needs them. @type {Map<string, import("./manifest.js").Counting>} */
  #countings = new Map();

  /**
   * @param {Uint8Array} election Its id.
   * @param {import("./manifest.js").Manifest} manifest Verified.
   * @param {import("../../src/key.js").PublicKey} key
   */
  constructor(election, manifest, key) {
    this.#election = election;
    this.#manifest = manifest;
    this.#key = key;
    this.#modulus = toBytes(key.n, key.bits / 8);
  }

  /**
   * @param {Uint8Array} bytes Untrusted.
   * @param {string} subject
   * @returns {Promise<ParsedBallot>} SEL-4 is still to be checked, and that its numbers are invertible (SEL-2).
   */
  async parse(bytes, subject) {
    const key = this.#key;
    const ballot = await checking(subject, () => readDocument(bytes, BALLOT)).catch((error) => {
      // The manifest, whose version is known, fixes the version of its ballots.
      throw error instanceof Unchecked ? new Wrong("ENC-5", "invalid", subject) : error;
    });
    const decoded = (/** @type {string[]} */ texts, /** @type {number} */ width) => {
      const values = texts.map(decode);
      ensure(values.every((value) => value.length === width), "PAR-3", subject);
      return values;
    };
    const c = decoded("ciphertexts" in ballot ? ballot.ciphertexts : [ballot.ciphertext], key.ciphertextBytes);
    const a = decoded(ballot.proof.a, key.ciphertextBytes);
    // These two widths are the ranges of SEL-2. With a longer challenge, anything could be proved.
    const e = decoded(ballot.proof.e, CHALLENGE_BITS / 8);
    const z = decoded(ballot.proof.z, key.responseBits / 8);

    ensure(ballot.election === base64url(this.#election), "BAL-2", subject);
    const plan = this.#planOf(ballot, subject);
    ensure(c.length === plan.ciphertexts && [a, e, z].every((values) => values.length === plan.forms.length), "SEL-1", subject);
    const ciphertexts = c.map(toNumber);
    const proof = { a: a.map(toNumber), e: e.map(toNumber), z: z.map(toNumber) };
    const elements = [...ciphertexts, ...proof.a];
    ensure(elements.every((x) => x > 0n && x < key.square), "SEL-2", subject);

    const { contest, unit, weight } = ballot;
    const context = [this.#election, utf8(contest), utf8(unit), u64be(weight), u32be(plan.forms.length), u32be(plan.digitBits)];
    const challenge = toNumber(await framedDigest("evote/v1/selection", [...context, this.#modulus, ...c, ...a]));
    let end = 0;
    for (const { forms } of plan.clauses) {
      const sum = proof.e.slice(end, (end += forms.length)).reduce((x, y) => x + y);
      if (BigInt.asUintN(CHALLENGE_BITS, sum) === challenge) continue;
      ensure(false, elements.every((x) => key.isUnit(x)) ? "SEL-3" : "SEL-2", subject);
    }
    return { subject, statement: { key, election: this.#election, contest, unit, weight, plan, ciphertexts }, proof };
  }

  /**
   * Spec: BAL-3, WGT-2
   *
   * @param {import("../../src/kinds.js").Ballot} ballot
   * @param {string} subject
   */
  #planOf({ version, contest: id, unit, weight }, subject) {
    const contest = this.#manifest.contests.find((known) => known.id === id);
    ensure(contest && questionsOf(contest)[0].options.length > 0, "BAL-3", subject);
    const counting = this.#countings.get(id) ?? countingOf(this.#manifest, this.#key, contest);
    this.#countings.set(id, counting);
    const roll = counting.rolls.find((known) => known.unit === unit);
    ensure(roll && version === counting.version, "BAL-3", subject);
    const greatest = Math.min(roll.weight, roll.weight - roll.voters + 1); // every other voter has 1 or more
    ensure(roll.weights ? roll.weights.some((item) => item.weight === weight) : weight <= greatest, "BAL-3", subject);
    return counting.plan;
  }
}
