// SPDX-License-Identifier: Apache-2.0
// Turning the replicated sharing of the private exponent D into the trustees' verifiable threshold shares (DKG-P9).
//
// No message carries a proof. The results are verified instead: `keys.json` as any auditor does (DKG-5), and the trustee's own
// share against its commitments (DKG-6).

import { base64url, readBase64url, utf8 } from "../../../src/bytes.js";
import { canonicalBytes } from "../../../src/documents.js";
import { Refused } from "../../../src/errors.js";
import { INTEGER_SHARE_EXTRA_BITS } from "../../../src/key.js";
import { ensure, refusal } from "../errors.js";
import { Modulus } from "../exponentiation.js";
import { rootChallenges, u32 } from "../hashing.js";
import { commitmentBase, verifyKeyRecord } from "../key-record.js";
import { isCommittedShare } from "../key-share.js";
import { factorial, range, sum, toBytes, toNumber } from "../numbers.js";
import { sizeOf } from "../policy.js";
import { TAG_BYTES } from "./encryption.js";
import { ReplicatedShares } from "./replicated-sharing.js";
import { numbersAt, toItem } from "./session.js";

// Sharing is over the integers, since nobody knows φ(n). Each value is hidden statistically by a longer one.
/** The bits beyond |n| in a polynomial's constant, which hides D. */
const CONSTANT_EXTRA_BITS = 144;
/** The bits beyond |n| in its other coefficients, which hide the constant. */
const COEFFICIENT_EXTRA_BITS = 208;
/** A subshare is this much shorter than a key share; an honest one, 22 bits. */
const SUBSHARE_MARGIN_BITS = 8;

/** @typedef {import("./invitation.js").Invitation["trustees"][number]} Member */

/** One participant's secret polynomials, and the round that deals their values. */
export class Dealing {
  #session;
  #shares;
  /** For each set that is held, and each group, the coefficients of f_(A,g), constant first. @type {bigint[][][]} */
  #polynomials = [];

  /** @param {import("./session.js").Session} session @param {import("./replicated-sharing.js").SharingKeys} keys */
  constructor(session, keys) {
    const { groups } = session.invitation.policy;
    const shares = new ReplicatedShares(keys);
    this.#session = session;
    this.#shares = shares;
    this.delta = factorial(Math.max(...groups.map(sizeOf)));
    this.shareBits = keys.bits + INTEGER_SHARE_EXTRA_BITS;
    for (const set of shares.held)
      this.#polynomials[set] = groups.map(({ threshold }, g) => [
        // An integer share f(i) reveals the constant modulo i. A multiple of Δ is 0 modulo every i.
        this.delta * shares.draw(set, "f", g + 1, 0, keys.bits + CONSTANT_EXTRA_BITS),
        ...range(threshold - 1, 1).map((power) => shares.draw(set, "f", g + 1, power, keys.bits + COEFFICIENT_EXTRA_BITS)),
      ]);
  }

  /** Return the shares of w, the sum of all constants. The polynomials share w, and D is w plus a public offset. */
  constants() {
    return this.#shares.make((set) => sum(this.#polynomials[set].map(([constant]) => constant)));
  }

  /**
   * Commit to the polynomials, exchange subshares, and return the verified key and this trustee's verified share.
   *
   * @param {bigint} n
   * @param {{squareRoots: bigint[], offset: bigint}} certified
   * @throws {Refused} DKG-1, DKG-5, DKG-6
   */
  async deal(n, { squareRoots, offset }) {
    const { invitation, broadcast, work } = this.#session;
    const [base, gammas, modulus] = [commitmentBase(n, this.delta), rootChallenges(n), new Modulus(n)];
    // Each set has one leader, so the product of everybody's commitments commits to the sum of all polynomials.
    const led = invitation.policy.groups.map(({ threshold }, g) =>
      range(threshold).map((power) => sum(this.#shares.led.map((set) => this.#polynomials[set][g][power]))),
    );
    // Likewise the factors of γ^D, the n-th roots of the modulus certificate (MOD-7).
    const constant = sum(led.map(([first]) => first));
    const calls = [[base, led.flat()], ...gammas.map((gamma) => [gamma, [constant]])].map((call) => [...call, this.shareBits, n]);
    /** @type {bigint[]} */
    const powers = (await work.pool.map("secretPowers", calls, work)).flat();
    const ciphertexts = invitation.trustees.map((member) => this.#encryptSubshare(member));
    const bounds = [...powers.map(() => n), ...ciphertexts.map(() => this.shareBits / 8 + TAG_BYTES)];
    const received = await broadcast("deal", [...powers.map((power) => toItem(power, n)), ...ciphertexts], () => bounds);

    // The exponents so far add up to w. The offset makes them add up to D.
    const products = powers.map((_, position) => modulus.product(numbersAt(received, position)));
    const [baseOffset, ...gammaOffsets] = await work.pool.map("power", [base, ...gammas].map((x) => [x, offset, n]), work);
    const roots = products.splice(-gammas.length).map((root, i) => modulus.multiply(root, gammaOffsets[i]));
    products[0] = modulus.multiply(products[0], baseOffset);
    const keys = await verifyKeyRecord(this.#keyRecord(n, products, roots, squareRoots), invitation, work).catch((error) => {
      throw error instanceof Refused ? refusal("DKG-5", "check-failed") : error;
    });
    const encrypted = received.map((items) => items.slice(powers.length));
    return { keys, share: await this.#ownShare(keys, encrypted, offset) };
  }

  /** Return the sum of some sets' polynomials at a trustee's position. @param {number[]} sets @param {Member} member */
  #evaluate(sets, { group, index }) {
    const valueOf = (/** @type {number} */ set) =>
      this.#polynomials[set][group - 1].reduceRight((value, coefficient) => value * BigInt(index) + coefficient);
    return sum(sets.map(valueOf));
  }

  /** Return a trustee's seat (0 if absent) and public keys. @param {string} trustee */
  #keysOf(trustee) {
    const { invitation, encryptionKeys, signingKeys } = this.#session;
    const absent = invitation.absent.find((keys) => keys.trustee === trustee);
    if (absent) return { seat: 0, encryptionKey: readBase64url(absent.box_key), signingKey: readBase64url(absent.signing_key) };
    const i = invitation.participants.findIndex((participant) => participant.trustee === trustee);
    return { seat: i + 1, encryptionKey: encryptionKeys[i], signingKey: signingKeys[i] };
  }

  /** @param {string} trustee @param {number} sender */
  #context(trustee, sender) {
    return [this.#session.attempt, utf8("share"), utf8(trustee), u32(sender)];
  }

  /** Encrypt the terms of a trustee's share that this participant leads, and that the trustee cannot compute. @param {Member} member */
  #encryptSubshare(member) {
    const { seat, encryptionKey } = this.#keysOf(member.id);
    const missing = this.#shares.led.filter((set) => !this.#shares.structure.holders[set].includes(seat));
    const subshare = toBytes(this.#evaluate(missing, member), this.shareBits / 8);
    return this.#session.ownKey.encrypt(encryptionKey, subshare, this.#context(member.id, this.#session.index));
  }

  /** @param {bigint} n @param {bigint[]} commitments @param {bigint[]} roots @param {bigint[]} squareRoots */
  #keyRecord(n, commitments, roots, squareRoots) {
    const { mode, parameters, policy } = this.#session.invitation;
    const write = (/** @type {bigint} */ value) => base64url(toItem(value, n));
    const unused = commitments.map(write);
    const groups = policy.groups.map((group) => ({
      id: group.id,
      threshold: group.threshold,
      size: sizeOf(group),
      commitments: unused.splice(0, group.threshold),
      trustees: group.members.map((member) => ({ ...member, key: base64url(this.#keysOf(member.id).signingKey) })),
    }));
    return canonicalBytes({
      type: "evote/keys", version: 1, mode, parameters, ceremony: "distributed", modulus: write(n), share_bits: this.shareBits, groups,
      certificate: { roots: roots.map(write), square_roots: squareRoots.map(write) },
    }); // prettier-ignore
  }

  /**
   * Add up and check this trustee's key share; undefined for an observer.
   *
   * @param {import("../key-record.js").KeyRecord} keys
   * @param {Uint8Array[][]} encrypted By sender and trustee.
   * @param {bigint} offset
   */
  async #ownShare(keys, encrypted, offset) {
    const { invitation, index, ownKey, encryptionKeys, work } = this.#session;
    const position = invitation.trustees.findIndex(({ id }) => id === invitation.participants[index - 1].trustee);
    if (position < 0) return undefined;
    const member = invitation.trustees[position];
    const subshares = encrypted.map((ciphertexts, i) => {
      const plaintext = ownKey.decrypt(encryptionKeys[i], ciphertexts[position], this.#context(member.id, i + 1));
      ensure(plaintext, "DKG-6", "check-failed");
      const subshare = toNumber(plaintext);
      // A longer one could put the whole share in range only for some secrets, which the verdict would then reveal.
      ensure(subshare < 1n << BigInt(this.shareBits - SUBSHARE_MARGIN_BITS), "DKG-6", "check-failed");
      return subshare;
    });
    // The groups' secrets add up to D, so only one group, the first, adds the offset.
    const share = sum(subshares) + this.#evaluate(this.#shares.held, member) + (member.group === 1 ? offset : 0n);
    ensure(await isCommittedShare(keys, { group: member.group, member: member.index }, share, work), "DKG-6", "check-failed");
    return share;
  }
}
