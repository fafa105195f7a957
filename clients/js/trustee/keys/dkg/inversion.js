// SPDX-License-Identifier: Apache-2.0
// Certifying that n is the product of the two shared primes, and sharing D = 1/n modulo φ(n) (DKG-P6 to DKG-P8).
//
// Single letters are those of the specification. No participant ever learns p, q, φ or D.

import { ensure } from "../errors.js";
import { framedDigest } from "../hashing.js";
import { inverse, isUnit, mod, sum, toNumber } from "../numbers.js";
import { ReplicatedShares } from "./replicated-sharing.js";
import { sumAt, toItem } from "./session.js";
import { combineRoots, rootBounds, rootItems } from "./square-roots.js";

/** @typedef {import("./replicated-sharing.js").Shares} Shares */

const SQUARE_ROOTS = 128;
/** μ exceeds n by the length of the challenge t, so that neither D nor the check n = pq wraps around. */
const MU_EXTRA_BITS = 256;
/** ψ_0 = 2^160·n keeps D above the constants that are subtracted from it. */
const PSI_OFFSET_BITS = 160n;

/** Return μ, the modulus of the computation of D. @param {number} bits Of n. */
export const workingModulus = (bits) => 1n << BigInt(bits + MU_EXTRA_BITS);

/**
 * Run the three rounds that follow the search.
 *
 * @param {import("./session.js").Session} session
 * @param {import("./replicated-sharing.js").SharingKeys} keys
 * @param {import("./search.js").Candidate} found
 * @param {bigint} delta
 * @param {Shares} w The sum of the sharing polynomials' constants, which masks D.
 * @returns {Promise<{squareRoots: bigint[], offset: bigint}>} The certificate's square roots and e = D − w, both public.
 * @throws {import("../../../src/errors.js").Refused} DKG-1, DKG-3, DKG-4, DKG-5. A false share can have revealed q, so n is lost.
 */
export async function certifyAndInvert(session, keys, { candidate, n }, delta, w) {
  const { work } = session;
  const shares = new ReplicatedShares(keys);
  const { structure, bits, publicTerms } = shares;
  const [[p, q], [p0, q0], mu] = [shares.factors(candidate), publicTerms, workingModulus(bits)];

  // DKG-P6. All square roots of the certificate, and m = aq + r. The masks a and r are uniform modulo μ.
  const [a, r] = ["a", "r"].map((purpose) => shares.make((set) => shares.draw(set, purpose, candidate, 0, bits + MU_EXTRA_BITS)));
  /** @type {bigint[]} */
  const values = await work.pool.run("squareChallenges", [n, SQUARE_ROOTS], work);
  const challenges = values.map((y) => ({ candidate, n, y }));
  const items = [...(await rootItems(structure, keys, challenges, work)), toItem(shares.productSummand(a, q, mu, "aq", candidate, r), mu)];
  const received = await session.broadcast("roots", items, (sender) => [...rootBounds(structure, challenges, sender), mu]);
  const squareRoots = (await combineRoots(structure, challenges, received, work)).filter((root) => root !== undefined);
  ensure(squareRoots.length === SQUARE_ROOTS, "DKG-3", "check-failed");
  const m = sumAt(received, -1, mu);
  // The challenge depends on n and m, so a cheater must fix the errors in both before learning it.
  const t = toNumber(framedDigest("evote/v1/circle-check", [session.attempt, toItem(n, n), toItem(m, mu)]));

  // DKG-P7. Open b = tp + a, in which a hides p; and θ = uφ modulo n, in which the uniform u hides φ.
  const phi = shares.make((set) => -p[set] - q[set], n + 1n - p0 - q0);
  const u = shares.make((set) => shares.draw(set, "u", candidate, 0, bits + 128) % n);
  const rho = shares.make((set) => (t * p[set] + a[set]) % mu);
  const [rhoSum, theta] = await open(session, shares, "first pieces", rho, shares.productSummand(u, phi, n, "theta", candidate), n);
  const b = (rhoSum + t * p0) % mu;
  ensure(isUnit((theta * delta) % n, n), "DKG-5", "check-failed");

  // DKG-P8. ψ = −u/(θΔ) modulo n makes Δψφ + 1 a multiple of n, and the quotient D satisfies Dn = 1 modulo φ.
  // μ is a power of 2 that exceeds D, so the division by n is a multiplication modulo μ.
  const [scale, nInverse] = [-inverse(theta * delta, n), inverse(n, mu)];
  const chiOf = (/** @type {bigint} */ psi) => (psi * delta * nInverse) % mu;
  const chi = shares.make((set) => chiOf(mod(scale * u[set], n)), chiOf(n << PSI_OFFSET_BITS));
  // Only D − w is opened. A cheater who posts a wrong summand of this or of θ may still get the key accepted, but
  // learns no secret by it: see step E in proofs/circle-secrecy.md.
  const summand = shares.productSummand(chi, phi, mu, "D", candidate, w.map((share) => -share));
  const zeta = shares.make((set) => (b * q[set] + r[set]) % mu);
  const [zetaSum, masked] = await open(session, shares, "second pieces", zeta, summand, mu);
  // bq + r is t·pq + (aq + r), which is tn + m only if n and m were honest. Without this check, whoever posts last in
  // DKG-P4 could put in a modulus whose factors they know.
  ensure((b * q0 + zetaSum - t * n - m) % mu === 0n, "DKG-4", "check-failed");
  return { squareRoots, offset: (masked + nInverse) % mu };
}

/**
 * Reveal a masked number and a product in one round, and return the sum of the former's shares, and the latter.
 *
 * Each leader posts their sets' shares, and every other holder compares them with their own. Each set has an honest holder,
 * who refuses a false share (DKG-4). The product's summands cannot be checked in this way.
 *
 * @param {import("./session.js").Session} session
 * @param {ReplicatedShares} shares
 * @param {string} name The round's.
 * @param {Shares} masked Below μ.
 * @param {bigint} summand
 * @param {bigint} modulus Of the product.
 */
async function open({ broadcast }, shares, name, masked, summand, modulus) {
  const [{ structure }, mu] = [shares, workingModulus(shares.bits)];
  const items = [...shares.led.map((set) => toItem(masked[set], mu)), toItem(summand, modulus)];
  const received = await broadcast(name, items, (sender) => [...structure.ledBy(sender).map(() => mu), modulus]);
  /** @type {bigint[]} */
  const opened = [];
  for (const sender of structure.participants)
    structure.ledBy(sender).forEach((set, position) => (opened[set] = toNumber(received[sender - 1][position])));
  ensure(shares.held.every((set) => opened[set] === masked[set]), "DKG-4", "check-failed");
  return [sum(opened), sumAt(received, -1, modulus)];
}
