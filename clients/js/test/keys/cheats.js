// SPDX-License-Identifier: Apache-2.0
// One way of cheating, or several, for each check of the key generation; and a circle of three in which one participant cheats.

import { checkPrimeSync } from "node:crypto";

import { gcd, power } from "../../src/arithmetic.js";
import { base64url, readBase64url, utf8 } from "../../src/bytes.js";
import { EncryptionKey } from "../../trustee/keys/dkg/encryption.js";
import { Participant } from "../../trustee/keys/dkg/participant.js";
import { decodeBody } from "../../trustee/keys/dkg/transcript.js";
import { framedDigest, squareChallenges, u32 } from "../../trustee/keys/hashing.js";
import { mod, product, sum, toBytes, toNumber } from "../../trustee/keys/numbers.js";
import { Rounds, circleOf, vectors, work } from "./support.js";

const RING = 1n << 512n;
const flipped = (item) => Uint8Array.of(...item.subarray(0, -1), item.at(-1) ^ 1);
const flip = (position) => (items) => items.with(position, flipped(items.at(position)));
const numbersAt = (others, position) => others.map((items) => toNumber(items.at(position)));

/** Return the first prime from 3·2^254 on that has this residue modulo 8. */
function prime(residue) {
  let candidate = (3n << 254n) + residue;
  while (!checkPrimeSync(candidate)) candidate += 8n;
  return candidate;
}

/** Post last, put in a modulus whose factors the cheater knows, and make every square root come out right. */
function substitution() {
  const [p, q] = [prime(3n), prime(7n)];
  const n = p * q;
  const powerFor = (y, position, others) => toBytes((power(y, ((p - 1n) * (q - 1n) + 4n) / 8n, n) * product(numbersAt(others, position))) % n, 64);
  const values = squareChallenges(n, 128);
  return {
    products: async (items, { others }) => items.with(0, toBytes(mod(n - sum(numbersAt(await others(), 0)), RING), 64)),
    tests: async (items, { others }) => items.with(0, powerFor(values[0], 0, await others())),
    roots: async (items, { others }) => {
      const seen = await others();
      return [...values.map((y, position) => powerFor(y, position, seen)), items.at(-1)];
    },
  };
}

/** Return the modulus that the first batch of the vector's circle holds. */
const modulusOf = (rounds) => {
  const products = rounds.messages[3].map(itemsOf);
  const candidates = products[0].map((_, position) => sum(numbersAt(products, position)) % RING);
  const powers = rounds.messages[5].map(itemsOf);
  return candidates.find((n) => {
    const [y] = n & 1n ? squareChallenges(n, 1) : [0n];
    const [first, second, last] = numbersAt(powers, 0);
    return [y, n - y].some((value) => (value * (first * second) ** 2n - last ** 2n) % n === 0n);
  });
};

const itemsOf = (message) => decodeBody(message.subarray(64), Infinity).slice(1);

/** Encrypt another subshare for the second trustee, as only its sender can. */
function changeSubshare(items, { rounds, secret, participant, invitation }, change) {
  const key = new EncryptionKey(framedDigest("evote/v1/circle-x25519", [secret]));
  const [reader] = itemsOf(rounds.messages[0][1]);
  const context = [participant.transcript.attempt, utf8("share"), utf8(invitation.trustees[1].id), u32(1)];
  const subshare = change(toNumber(key.decrypt(reader, items.at(-2), context)));
  return items.with(-2, key.encrypt(reader, toBytes(subshare, 104), context));
}

const wrongSubshare = (items, view) => changeSubshare(items, view, () => 1n);

/** Return φ(n) of the vector's circle. The shares of a quorum add up to D, and D·n − 1 is a multiple of φ(n). */
function totientOf(n) {
  const { h1, h3 } = vectors("circle-sizes").accepted[0].gives.shares;
  let odd = sum([h1, h3].map((share) => toNumber(readBase64url(share)))) * n - 1n;
  while (odd % 2n === 0n) odd /= 2n;
  for (let base = 2n; ; base++) {
    const p = gcd(power(base, odd, n) + 1n, n);
    if (1n < p && p < n) return (p - 1n) * (n / p - 1n);
  }
}

/** Add a multiple of φ(n) just above 2^(B−8) to the second trustee's subshare. Their share still passes KEY-5. */
const longSubshare = (items, view) => changeSubshare(items, view, (subshare) => subshare + (totientOf(modulusOf(view.rounds)) << 313n));

/**
 * `lies` maps a round's name to what the cheater makes of their honest items. `by` lists who must refuse, if not both others.
 * `blamed` is the round for which the openings convict the cheater, where they do.
 */
export const CHEATS = [
  { what: "an X25519 key of small order", check: "DKG-1", lies: { keys: ([, key]) => [new Uint8Array(32), key] } },
  { what: "an X25519 key that is not canonical", check: "DKG-1", lies: { keys: ([box, key]) => [box.with(31, box[31] | 128), key] } },
  { what: "a copy of another's X25519 key", check: "DKG-1", lies: { keys: async ([, key], { others }) => [(await others())[0][0], key] } },
  { what: "an item too many", check: "DKG-1", blamed: "parts", lies: { parts: (items) => [...items, items[0]] } },
  { what: "an item of the wrong width", check: "DKG-1", blamed: "products", lies: { products: (items) => items.with(0, items[0].subarray(1)) } },
  { what: "a power that is not below n", check: "DKG-1", blamed: "tests", lies: { tests: (items) => items.with(0, toBytes(RING - 1n, 64)) } },
  { what: "the name of another round", check: "DKG-1", blamed: "confirm", rename: { confirm: "products" } },
  { what: "a false confirmation", check: "DKG-2", blamed: "confirm", lies: { confirm: flip(0) } },
  { what: "a false power of the last value", check: "DKG-3", blamed: "roots", lies: { roots: flip(-2) } },
  { what: "a power of 0", check: "DKG-3", blamed: "roots", seat: 1, lies: { roots: (items) => items.with(5, new Uint8Array(64)) } },
  { what: "a false summand of aq + r", check: "DKG-4", blamed: "roots", lies: { roots: flip(-1) } },
  { what: "a false share of tp + a", check: "DKG-4", blamed: "first pieces", seat: 2, by: [3], lies: { "first pieces": flip(0) } },
  { what: "a false share of bq + r", check: "DKG-4", blamed: "second pieces", seat: 2, lies: { "second pieces": flip(0) } },
  { what: "a modulus whose factors the cheater knows", check: "DKG-4", blamed: "products", lies: substitution() },
  {
    what: "a θ of 0",
    check: "DKG-5",
    blamed: "first pieces",
    lies: { "first pieces": async (_, { others, rounds }) => [toBytes(mod(-sum(numbersAt(await others(), -1)), modulusOf(rounds)), 64)] },
  },
  { what: "a false summand of D", check: "DKG-5", blamed: "second pieces", lies: { "second pieces": flip(-1) } },
  { what: "a false commitment to the constant", check: "DKG-5", blamed: "deal", seat: 1, lies: { deal: flip(0) } },
  { what: "a contribution that does not decrypt", check: "DKG-6", blamed: "parts", by: [1], lies: { parts: flip(0) } },
  { what: "a subshare that does not decrypt", check: "DKG-6", blamed: "deal", by: [1], lies: { deal: flip(-3) } },
  { what: "a false subshare", check: "DKG-6", blamed: "deal", seat: 1, by: [2], lies: { deal: wrongSubshare } },
  { what: "a subshare that matches the commitments but is too long", check: "DKG-6", blamed: "deal", seat: 1, by: [2], lies: { deal: longSubshare } },
  { what: "accepting another offset", check: "DKG-7", blamed: "accept", lies: { accept: flip(1) } },
  { what: "accepting nothing", check: "DKG-7", blamed: "accept", lies: { accept: () => [] } },
  { what: "spoiling every candidate", check: "DKG-8", blamed: "products", batch: 1380, lies: { products: (items) => items.map(flipped) } },
  { what: "a false signature for the key", check: "DKG-9", lies: { joined: flip(0) } },
  { what: "no signature for the key", check: "DKG-9", lies: { joined: () => [] } },
];

/** Run the circle. Return the rule that each honest participant's refusal names, and `opened.json`. */
export async function runCheat({ seat = 3, lies = {}, rename = {}, by, batch }) {
  const { given } = vectors("circle-sizes").accepted[0];
  const { invitation, fixed } = await circleOf({ ...given, invitation: { ...given.invitation, batch: batch ?? given.invitation.batch } });
  const rounds = new Rounds(3);
  const participants = fixed.map((secrets, i) => new Participant(invitation, i + 1, rounds.channel(i + 1), work, secrets));
  const participant = participants[seat - 1];
  const others = async () => {
    const posted = () => rounds.messages[participant.transcript.nextRound - 1]?.filter(Boolean) ?? [];
    while (posted().length < 2) await new Promise(setImmediate);
    return posted().map(itemsOf);
  };
  const honest = participant.broadcast.bind(participant);
  const view = { others, rounds, participant, invitation, secret: fixed[seat - 1].secret };
  participant.broadcast = async (name, items) => honest(rename[name] ?? name, await (lies[name]?.(items, view) ?? items));
  const outcomes = participants.map(async (one) => {
    try {
      await one.exchangeKeys();
      await one.generateKey();
      await one.signKey();
      return "accepted";
    } catch (error) {
      return error.check ?? error.message;
    }
  });
  const refusers = by ?? [1, 2, 3].filter((other) => other !== seat);
  const checks = await Promise.all(refusers.map((other) => outcomes[other - 1]));
  rounds.stop();
  const everybody = await Promise.all(outcomes);
  const openings = await Promise.all(participants.map(async (one) => base64url(await one.opening())));
  const opened = { type: "evote/circle-opened", version: 2, invitation: invitation.document, first: rounds.messages[0].map(base64url), openings };
  return { seat, checks, accepted: everybody.filter((outcome, i) => outcome === "accepted" && i + 1 !== seat).length, opened };
}
