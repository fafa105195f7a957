// SPDX-License-Identifier: Apache-2.0
// What the tests of the trustee's keys share: vectors, seeded randomness, and circles whose messages stay in memory.

import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";

import { readBase64url } from "../../src/bytes.js";
import { canonicalBytes } from "../../src/documents.js";
import { readClaim, readInvitation, readKeyRecord, verifyClaims } from "../../trustee/keys/index.js";
import { WorkerPool } from "../../trustee/workers.js";

const VECTORS = new URL("../../../../tests/vectors/", import.meta.url);
export const vectors = (name) => JSON.parse(readFileSync(new URL(`${name}.json`, VECTORS), "utf8"));
export const work = { pool: new WorkerPool() };
export const parse = (bytes) => JSON.parse(new TextDecoder().decode(bytes));

export const elections = new Map(vectors("elections").accepted.map(({ name, given }) => [name, given]));
export const keysOf = (election) => readKeyRecord(canonicalBytes(elections.get(election).keys));

/** Verify one published decryption share, and return it. */
export async function verifyDecryptionShare(keys, bytes, closing, sum) {
  await verifyClaims(keys, [await readClaim(keys, bytes, closing, sum)], work);
  return parse(bytes);
}

/** Return what a rejected vector gives. */
export function changed(file, rejected) {
  const given = structuredClone(file.accepted.find(({ name }) => name === rejected.from).given);
  const place = rejected.at.slice(0, -1).reduce((value, key) => value[key], given);
  const last = rejected.at.at(-1);
  if ("value" in rejected) place[last] = rejected.value;
  else if (Array.isArray(place)) place.splice(last, 1);
  else delete place[last];
  return given;
}

/** Return a repeatable source of bytes, with `below` for whole numbers. */
export function seeded(seed) {
  let counter = 0;
  const bytes = (length) => new Uint8Array(createHash("shake256", { outputLength: length }).update(`${seed} ${counter++}`).digest());
  return Object.assign(bytes, { below: (bound) => new DataView(bytes(4).buffer).getUint32(0) % bound });
}

/** Return a vector's invitation and secrets. In `circle-sizes`, the first batch holds a modulus. */
export async function circleOf({ invitation, participants }) {
  const fixed = participants.map(({ secret, signing_seed }) => ({ secret: readBase64url(secret), seed: readBase64url(signing_seed) }));
  return { invitation: await readInvitation(canonicalBytes(invitation)), fixed };
}

export const circleOfSize = (size) => circleOf(vectors("circle-sizes").accepted[size - 3].given);

/** An honest broadcast in memory. `stop` fails everybody who waits. */
export class Rounds {
  messages = [];
  #complete = [];
  #stopped = new Promise((_, reject) => (this.stop = () => reject(new Error("stopped"))));

  constructor(size) {
    this.size = size;
    this.#stopped.catch(() => {});
  }

  channel(seat) {
    return (round, message) => {
      const posted = (this.messages[round - 1] ??= []);
      if (!this.#complete[round]) {
        let resolve;
        this.#complete[round] = Object.assign(new Promise((done) => (resolve = done)), { resolve });
      }
      posted[seat - 1] = message;
      if (posted.filter(Boolean).length === this.size) this.#complete[round].resolve(posted);
      return Promise.race([this.#complete[round], this.#stopped]);
    };
  }
}
