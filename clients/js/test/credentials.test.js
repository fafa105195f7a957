// SPDX-License-Identifier: Apache-2.0
// A device signs for its voter's own place, when they vote, and nothing else.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { base64url, hex, readBase64url, readText, u64be, utf8 } from "../src/bytes.js";
import { deriveCredential, markMessage, readIssuerNote, readVotingCode } from "../src/credential.js";
import { verifySignature } from "../src/ed25519.js";
import { framedDigest, leafHash, nodeHash } from "../src/hashes.js";
import { Client, Election, Refused, explainError } from "../src/index.js";
import { shortCode } from "../src/reference.js";
import { credentialVectors } from "./audit-vectors.js";
import { SEALED, Service, Signer, refusal } from "./service.js";

const PAGE = readFileSync(new URL("../../../spec/credentials.md", import.meta.url), "utf8");
const { origin } = SEALED.manifest;
const [ISSUER, FORGER] = [await Signer.make("first.round/issuer"), await Signer.make("first.round/issuer")];
const [CODE, SECOND_CODE] = ["DJJK-XMZX-XEQE", await shortCode(utf8("any"), utf8("thing"))];
const derive = async (code, voter) => deriveCredential(await readVotingCode(code), ISSUER.text, voter);
const [ADA, ADA_AGAIN, BEA] = await Promise.all([derive(CODE, "ada"), derive(SECOND_CODE, "ada"), derive(SECOND_CODE, "bea")]);
const keyOf = ({ publicKey }) => base64url(publicKey);
const note = (lines, signer = ISSUER) => readText(signer.note([...lines, ""].join("\n")));
const LETTER = ["evote/letter/v1", origin, "ada", 2, keyOf(ADA_AGAIN)];
const PROXY = ["evote/proxy/v1", origin, "bea", 2, "ada", keyOf(ADA)];

const entryOf = ({ unit, voter, section, weight, salt, key }) =>
  framedDigest("evote/v1/roll-entry", [...[unit, voter, section].map(utf8), u64be(weight), ...[salt, key].map(readBase64url)]);

const [SLOTS, ROLL] = [{}, []];
for (const [contest, unit, section, weights] of [["council", "mainland", "north", [1, 2]], ["committee", "committee", "all", [1, 1]]]) {
  const common = { contest, unit, section, salt: "A".repeat(43), letter: "" };
  const slots = Object.entries({ ada: ADA, bea: BEA }).map(([voter, own], place) => ({ ...common, voter, place, weight: weights[place], key: keyOf(own) }));
  const leaves = await Promise.all(slots.map(async (slot) => leafHash(await entryOf(slot))));
  SLOTS[contest] = Object.fromEntries(slots.map((slot) => [slot.voter, { ...slot, roll_path: [base64url(leaves[1 - slot.place])] }]));
  const counted = [...new Set(weights)].map((weight, _, all) => ({ weight, voters: 2 / all.length }));
  ROLL.push({ unit, voters: 2, weight: weights[0] + weights[1], weights: counted, root: base64url(await nodeHash(...leaves)) });
}
const MANIFEST = { version: 3, eligibility: "letters", issuer: ISSUER.text, roll: ROLL };

/** Open an election whose service shows Ada's place, with the fields of `service.change`. */
async function start(change = {}, options = {}) {
  const service = Object.assign(await Service.open({ manifest: MANIFEST }), { change });
  service.instead("slot", ({ contest }) => ({ ...SLOTS[contest].ada, ...service.change }));
  const [marks, traffic] = [[], []];
  const request = (address, init) => {
    traffic.push(address, JSON.stringify(init.headers), readText(init.body));
    if (init.headers["Evote-Mark"]) marks.push(init.headers["Evote-Mark"]);
    return service.fetch(address, init);
  };
  const connect = async () => {
    const client = new Client("https://vote.example.org/v1", request, options);
    await client.open(hex(service.id));
    return client;
  };
  const isSigned = async (slot, by) => verifySignature(by.publicKey, await markMessage(service.id, await entryOf(slot)), readBase64url(marks.at(-1)));
  return { service, client: await connect(), connect, marks, traffic, isSigned };
}

test("the specification's vectors hold, with a key that cannot be exported", async () => {
  const { written, computed, extractable } = await credentialVectors(PAGE);
  assert.deepEqual([computed, extractable], [written, false]);
});

test("a browser without Ed25519 makes the same signature", async ({ mock }) => {
  const importKey = crypto.subtle.importKey.bind(crypto.subtle);
  mock.method(crypto.subtle, "importKey", (...given) => (given[2] === "Ed25519" ? Promise.reject(new Error("Unknown")) : importKey(...given)));
  const { written, computed, extractable } = await credentialVectors(PAGE);
  assert.deepEqual([computed, extractable], [written, true]);
});

test("one code signs each contest, and is never sent", async () => {
  const { client, marks, traffic, isSigned } = await start();
  await client.useCode("council", "djjk xmzx xeqe");
  for (const contest of ["council", "committee"]) {
    await client.vote(contest, "blank");
    assert.ok(await isSigned(SLOTS[contest].ada, ADA));
  }
  assert.equal(marks.length, 2);
  assert.doesNotMatch(traffic.join(), /djjk.?xmzx/i);
});

test("only casting signs, and never bytes that the service offers", async ({ mock }) => {
  const sign = mock.method(crypto.subtle, "sign");
  const { service, client, marks } = await start();
  const offered = base64url(await markMessage(service.id, await entryOf(SLOTS.committee.ada)));
  service.change = { challenge: offered, message: offered, entry: offered };
  await client.useCredential("council", ADA);
  await client.place("council");
  await client.audit(await client.prepare("council", "blank"));
  const ballot = await client.prepare("council", "blank");
  await client.outcome(ballot);
  assert.deepEqual([sign.mock.callCount(), marks], [0, []]);
  await client.cast(ballot);
  assert.deepEqual(sign.mock.calls.map((call) => call.arguments[2]), [await markMessage(service.id, await entryOf(SLOTS.council.ada))]);
});

test("without a code nothing is sent, and the ballot can still be audited", async () => {
  const { service, client } = await start();
  const ballot = await client.prepare("council", "blank");
  service.asked = [];
  for (const typed of ["", "DJJK-XMZX-XEQF", "DJJK-XMZX", "-".repeat(1e6)]) await assert.rejects(client.useCode("council", typed), { check: "ELG-1" });
  await assert.rejects(client.useCredential("council", CODE), TypeError);
  await assert.rejects(client.cast(ballot), { check: "ELG-7" });
  assert.deepEqual(service.asked, []);
  await client.audit(ballot);
});

test("a restored ballot is signed again, and a retry needs no slot", async () => {
  const { service, client, connect, marks } = await start();
  const credential = await client.useCredential("council", ADA);
  const [{ bytes }, next] = [await client.prepare("council", "blank"), await connect()];
  const ballot = await next.restore(bytes);
  await next.useCredential("council", structuredClone(credential));
  const receipt = await next.cast(ballot);
  service.instead("slot", () => refusal(409, "AlreadyVoted"));
  assert.deepEqual(await next.cast(ballot), receipt);
  assert.deepEqual(marks, [marks[0], marks[0]]);
});

const LIES = {
  "another voter's place": ["ELG-6", SLOTS.committee.bea],
  "another voter's place with one's own key": ["WGT-4", { ...SLOTS.committee.bea, key: keyOf(ADA) }],
  "one's own place in another contest": ["WGT-4", SLOTS.council.ada],
  "another weight": ["WGT-4", { weight: 2 }],
  "another unit": ["WGT-4", { unit: "overseas", section: "islands" }],
  "no path": ["WGT-4", { roll_path: undefined }],
  "a path of numbers": ["WGT-4", { roll_path: [1] }],
  "no key": ["WGT-4", { key: undefined }],
  "no voter": ["WGT-4", { voter: undefined }],
  "a newer letter": ["ELG-6", { letter: note(LETTER) }],
  "a proxy that the voter gave": ["ELG-6", { letter: note(["evote/proxy/v1", origin, "ada", 2, "bea", keyOf(BEA)]) }],
  "a giver's place for the holder's own vote": ["ELG-6", { ...SLOTS.committee.bea, letter: note(PROXY) }],
  "a forged note": ["ELG-9", { letter: note(LETTER.with(4, keyOf(ADA)), FORGER) }],
  "an altered note": ["ELG-9", { letter: note(LETTER).replace(keyOf(ADA_AGAIN), keyOf(ADA)) }],
  "a note of another election": ["ELG-9", { letter: note(LETTER.with(4, keyOf(ADA)).with(1, "first.round")) }],
  "a note of another voter": ["ELG-9", { ...SLOTS.committee.bea, letter: note(LETTER.with(4, keyOf(ADA))) }],
  "a note that is no text": ["ELG-9", { letter: [note(LETTER)] }],
};

for (const [name, [check, change]] of Object.entries(LIES))
  test(`a slot with ${name} gets no signature`, async () => {
    const { service, client, marks } = await start(change);
    await assert.rejects(client.useCredential("committee", ADA), { check });
    service.change = {};
    await client.useCredential("council", ADA);
    service.change = change; // now only after the code was accepted
    await assert.rejects(client.vote("committee", "blank"), Refused);
    assert.deepEqual([marks, service.sent], [[], []]);
  });

test("a ballot made for another voter's weight gets no signature", async () => {
  const { service, client, marks } = await start(SLOTS.council.bea);
  const ballot = await client.prepare("council", "blank");
  service.change = {};
  await client.useCredential("council", ADA);
  await assert.rejects(client.cast(ballot), { check: "BAL-3" });
  await assert.rejects(client.cast(await client.restore(ballot.bytes)), { check: "BAL-3" });
  assert.deepEqual(marks, []);
});

test("a second letter signs the sealed entry", async () => {
  const { client, isSigned } = await start({ letter: note(LETTER) });
  await client.useCredential("council", ADA_AGAIN);
  await client.vote("council", "blank");
  assert.ok(await isSigned(SLOTS.council.ada, ADA_AGAIN));
});

test("a holder signs the giver's entry with their own code", async () => {
  const { client, isSigned } = await start({ ...SLOTS.council.bea, letter: note(PROXY) }, { voter: "bea", holder: "ada" });
  await client.useCode("council", CODE);
  await client.vote("council", "blank");
  assert.ok(await isSigned(SLOTS.council.bea, ADA));
});

test("notes are read strictly, even if the issuer signed them", async () => {
  const read = (lines) => readIssuerNote(utf8(note(lines)), ISSUER.text);
  assert.deepEqual(await read(PROXY.with(3, 999999)), { origin, voter: "bea", number: 999999, holder: "ada", key: ADA.publicKey });
  const numbers = [1, "02", 1e6, "2 ", "-2"].map((number) => LETTER.with(3, number));
  const keys = ["A".repeat(43), "AAAA", `${keyOf(ADA)}=`].map((key) => LETTER.with(4, key));
  const shapes = [LETTER.with(0, PROXY[0]), PROXY.with(0, LETTER[0]), [...PROXY, keyOf(ADA)], LETTER.slice(0, 4), LETTER.slice(0, 1)];
  for (const lines of [...numbers, ...keys, ...shapes, PROXY.with(4, ""), LETTER.with(2, "a".repeat(4096))])
    await assert.rejects(read(lines), { check: "ELG-9" });
});

test("a manifest names a valid issuer exactly if voters need letters", async () => {
  const read = async (change) => Election.read((await Service.open({ manifest: { ...MANIFEST, ...change } })).files, { unpinned: true });
  const misnamed = await Promise.all(["/issuer", `${origin}/other`].map(Signer.make));
  for (const issuer of [undefined, "a key", ...misnamed.map(({ text }) => text)]) await assert.rejects(read({ issuer }), { check: "ELG-4" });
  await assert.rejects(read({ eligibility: "register" }), { check: "ELG-4" });
  await assert.rejects(read({ version: 2 }), { check: "ENC-5" });
});

test("voters are told that the voting code is at fault", async () => {
  const { service, client } = await start();
  await client.useCredential("council", ADA);
  service.instead("ballot", () => refusal(403, "NotEligible", "ELG-8"));
  const refused = await client.vote("council", "blank").catch((error) => error);
  for (const error of [refused, ...["ELG-1", "ELG-6", "ELG-7"].map((check) => new Refused(check, ""))]) {
    assert.match(explainError(error, "cast"), /voting code/);
    assert.match(explainError(error, "open", "fr"), /code de vote/);
  }
});
