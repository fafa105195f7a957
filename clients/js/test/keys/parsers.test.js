// SPDX-License-Identifier: Apache-2.0
// Invitations, share files and the other inputs of the trustee's keys: their rules, and seeded fuzzing.

import assert from "node:assert/strict";
import { test } from "node:test";

import { base64url, equal, readBase64url, utf8 } from "../../src/bytes.js";
import { canonicalBytes } from "../../src/documents.js";
import { Refused } from "../../src/errors.js";
import { Transcript, decodeBody, encodeBody } from "../../trustee/keys/dkg/transcript.js";
import {
  ERROR_CODES, InputError, openShare, randomCode, readInvitation, readKeyRecord, readShareHeader, verifyCircle,
  verifyDrill, verifyKeyRecord,
} from "../../trustee/keys/index.js"; // prettier-ignore
import { range, toNumber } from "../../trustee/keys/numbers.js";
import { sealShare } from "../../trustee/keys/share-file.js";
import { circleOf, elections, keysOf, seeded, vectors, verifyDecryptionShare, work } from "./support.js";

const ROUNDS = Number(process.env.EVOTE_FUZZ_ROUNDS ?? 40);
const first = (name) => vectors(name).accepted[0];
const INVITATION = first("circle-sizes").given.invitation;

function invitationWith(change, document = INVITATION) {
  const copy = structuredClone(document);
  change(copy, copy.policy.groups[0]);
  return readInvitation(canonicalBytes(copy));
}

const observer = (name) => (document) => document.participants.push({ name, trustee: "" });
const INVALID = {
  "a trustee left out": ["DKG-1", (document) => (document.participants[2] = { name: "Guest", trustee: "" })],
  "a trustee twice": ["DKG-1", (document) => document.participants.push({ ...document.participants[0], name: "Other" })],
  "a trustee under another name": ["DKG-1", (document) => (document.participants[0].name = "Other")],
  "an unknown trustee": ["DKG-1", (document) => document.participants.push({ name: "Other", trustee: "other" })],
  "an observer with a trustee's name in capitals": ["DKG-1", observer(INVITATION.participants[0].name.toUpperCase())],
  "names that are equal after case folding": ["DKG-1", (document) => ["Straße", "STRASSE"].forEach((name) => observer(name)(document))],
  "too large a batch": ["DKG-1", (document) => (document.batch = 1381)],
  "a toy key for a real election": ["DKG-1", (document) => Object.assign(document, { mode: "REAL", accepts_unreviewed: true })],
  "a real election without consent": ["DKG-9", (document) => Object.assign(document, { mode: "REAL", parameters: "evote-3072" })],
  "version 1": ["ENC-5", (document) => (document.version = 1)],
  "two participants": ["ENC-5", (document) => document.participants.pop()],
  "a threshold that cannot be met": ["MAN-7", (_, group) => (group.threshold = 4)],
  "a gap in the indices": ["MAN-7", (_, group) => (group.members[0].index = 7)],
};
for (const [what, [check, change]] of Object.entries(INVALID))
  test(`an invitation with ${what} breaks ${check}`, () => assert.rejects(invitationWith(change), { check }));

test("a seat is found by id and name, and an observer's by name", async () => {
  const invitation = await invitationWith(observer("Guest"));
  const { trustee: id, name } = invitation.participants[1];
  assert.equal(invitation.seatOf({ id, name, role: "trustee" }), 2);
  assert.equal(invitation.seatOf({ id: "observer-1", name: "Guest", role: "observer" }), 4);
  for (const person of [{ id, name: "Guest", role: "trustee" }, { id, name, role: "observer" }, { id: "station", name: "", role: "station" }])
    assert.throws(() => invitation.seatOf(person), { code: "not-invited" });
});

test("KEY-13: a random code has 16 of the 18 letters, in groups of four", () => {
  const codes = range(200).map(randomCode);
  for (const code of codes) assert.match(code, /^[bcdefghjknprstuvxy]{4}( [bcdefghjknprstuvxy]{4}){3}$/);
  assert.deepEqual([new Set(codes).size, new Set(codes.join("")).size], [200, 19]);
});

/** A pool that refuses to run Argon2, and reports the cost that it was asked for. */
const costOnly = { pool: { run: (_, [, , cost]) => Promise.reject(cost) } };
const { file: FILE, code: CODE } = first("share-files").given;
const KEYS = keysOf("toy-512");

test("RMT-6: a real key's file costs 64 MiB, 3 passes and 1 lane", async () => {
  const keys = keysOf("evote-2048");
  const sealing = sealShare(keys, keys.trustees[0], { share: 1n, seed: new Uint8Array(32) }, randomCode(), costOnly);
  await assert.rejects(sealing, { memory_kib: 65_536, passes: 3, lanes: 1 });
});

test("KEY-9: every cost within the bounds is read, and no other is tried", async () => {
  const open = (cost) => openShare(canonicalBytes({ ...FILE, sealed: { ...FILE.sealed, ...cost } }), CODE, KEYS, costOnly);
  for (const cost of [{ memory_kib: 8192, passes: 1, lanes: 1 }, { memory_kib: 1 << 20, passes: 16, lanes: 16 }]) await assert.rejects(open(cost), cost);
  for (const cost of [{ memory_kib: 8191 }, { memory_kib: (1 << 20) + 1 }, { passes: 0 }, { passes: 17 }, { lanes: 0 }, { lanes: 17 }, { salt: "" }, { nonce: "" }])
    await assert.rejects(open(cost), { check: "KEY-9", code: "not-a-share-file" });
});

test("a share file opens under no key but the one in its header", async () => {
  assert.deepEqual(readShareHeader(canonicalBytes(FILE)), { ...FILE.header, keys: KEYS.digest });
  const otherModulus = readKeyRecord(canonicalBytes({ ...KEYS.document, modulus: KEYS.writeNumber(KEYS.n + 2n) }));
  await assert.rejects(openShare(canonicalBytes(FILE), CODE, otherModulus, costOnly), { check: "KEY-8", code: "other-key" });
  assert.throws(() => readShareHeader(KEYS.bytes), { code: "not-a-share-file" });
});

const VALUES = [null, true, 0, 1, -1, 20, 21, 1.5, 2 ** 53, "", "A", "AA", "é", "\ud800", "__proto__", [], {}, [[]], "A".repeat(43), "A".repeat(86)];

/** Return a document with one value replaced, removed or repeated, or with one byte changed. */
function mutated(document, random) {
  const pick = (list) => list[random.below(list.length)];
  if (!random.below(5)) {
    const bytes = canonicalBytes(document);
    return random.below(4) ? bytes.with(random.below(bytes.length), random(1)[0]) : bytes.subarray(0, random.below(bytes.length));
  }
  const copy = structuredClone(document);
  let [place, key] = [copy, pick(Object.keys(copy))];
  while (typeof place[key] === "object" && Object.keys(place[key]).length && random.below(6)) [place, key] = [place[key], pick(Object.keys(place[key]))];
  const [how, old] = [random.below(4), place[key]];
  if (how === 0) Array.isArray(place) ? place.splice(key, 1, ...pick([[], [old, old]])) : delete place[key];
  else if (how === 1) place[key] = pick(VALUES);
  else if (typeof old === "number") place[key] += pick([-1, 1]);
  else if (typeof old === "string" && old.length > 40) place[key] = base64url(pick([random, (length) => new Uint8Array(length)])(Math.floor((3 * old.length) / 4)));
  else place[key] = pick(VALUES);
  return canonicalBytes(copy);
}

const { gives: CIRCLE, given: WITH_ABSENT } = vectors("circles").accepted[1];
const { sum: SUM, share: SHARE } = first("decryption-shares").given;
const CLOSING = { electionId: readBase64url(SUM.election), size: SUM.closing_size, root: readBase64url(SUM.closing_root) };
const OWN_SUM = { name: SUM.unit, version: SUM.version, ciphertext: toNumber(readBase64url(SUM.ciphertext)) };
const CIRCLE_KEYS = readKeyRecord(canonicalBytes(CIRCLE.keys));
/** Any key decrypts nothing, so Argon2 is left out. */
const withoutArgon2 = { pool: { run: async () => new Uint8Array(32) } };

/** What is read, a valid document, and whether every change to it must be refused. */
const TARGETS = {
  invitation: [readInvitation, WITH_ABSENT.invitation, false],
  "keys.json": [(bytes) => verifyKeyRecord(bytes, elections.get("toy-512").manifest, work), KEYS.document, false],
  "keys.json without a plan": [(bytes) => verifyKeyRecord(bytes, undefined, work), KEYS.document, false],
  "circle.json": [(bytes) => verifyCircle(CIRCLE_KEYS, bytes), CIRCLE.circle, true],
  "drill.json": [(bytes) => verifyDrill(KEYS, bytes, work), first("drills").given.drill, true],
  "decryption share": [(bytes) => verifyDecryptionShare(KEYS, bytes, CLOSING, OWN_SUM), SHARE, true],
  "share file": [(bytes) => openShare(bytes, CODE, KEYS, withoutArgon2), FILE, true],
};
for (const [name, [read, document, strict]] of Object.entries(TARGETS))
  test(`a mutated ${name} gives a verdict, and no other error`, async () => {
    const [random, valid] = [seeded(name), canonicalBytes(document)];
    for (let round = 0; round < ROUNDS; round++) {
      const bytes = mutated(document, random);
      if (equal(bytes, valid)) continue;
      const error = await read(bytes).then(() => undefined, (thrown) => thrown);
      if (!error) assert.ok(!strict, `round ${round} was accepted`);
      else assert.ok((error instanceof Refused || error instanceof InputError) && error.check && ERROR_CODES.includes(error.code ?? "invalid"), error.stack);
    }
  });

test("a mutated message is never taken as signed, and a body has one encoding", async () => {
  const random = seeded("messages");
  const { invitation } = await circleOf(WITH_ABSENT);
  const message = readBase64url(CIRCLE.rounds[0].messages[0]);
  const transcript = new Transcript(invitation);
  assert.deepEqual([await transcript.isSigned(1, 1, message), await transcript.isSigned(1, 2, message)], [true, false]);
  assert.equal(await transcript.isSigned(0, 1, message), false);
  for (let round = 0; round < 3 * ROUNDS; round++) {
    const at = random.below(message.length);
    const bytes = [message.with(at, message[at] ^ (1 << random.below(8))), message.subarray(0, at), random(at)][round % 3];
    assert.equal(await transcript.isSigned(1, 1, bytes), false);
    const fields = decodeBody(bytes.subarray(64), 5);
    if (fields) assert.deepEqual(encodeBody("keys", fields.slice(1)).subarray(8), bytes.subarray(68 + fields[0].length));
  }
  const body = encodeBody("tests", range(6).map(() => utf8("")));
  assert.deepEqual([decodeBody(body, 6).length, decodeBody(body, 5), decodeBody(new Uint8Array(), 5)], [7, undefined, undefined]);
});
