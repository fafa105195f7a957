// SPDX-License-Identifier: Apache-2.0
// Every finding of the page's check of the voters' keys and signatures (ELG-5, ELG-11, RMT-23).

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";

import { concat, hex, readHex, readNumber, readText, utf8, writeNumber } from "../../src/bytes.js";
import { CouldNotCheck } from "../../src/errors.js";
import { Point } from "../../src/vendor/noble-ed25519.js";
import { Api } from "../../trustee/api.js";
import { findForged, verifyCredentials } from "../../trustee/verify/credentials.js";
import { Unchecked, Wrong } from "../../trustee/verify/index.js";
import { ELECTION, closedElection, encoded, issuerOf, keyOf, messageOf } from "./issuer.js";
import { contextOf, mutate, seeded, sha256 } from "./support.js";

const [ada, bob, fresh, server] = ["ada", "bob", "fresh", "server"].map(keyOf);
const EARLIER = "vote.example.org/first-round";
const check = (inputs, context = contextOf(new Map())) => verifyCredentials(inputs, context);
/** Ada has voted and Cyd has not; Bob's line and notes vary. */
const withBob = (line, ...notes) =>
  closedElection([{ voter: "ada", signer: ada, weight: 2 }, { voter: "bob", ...line }, { voter: "cyd" }], notes.map((note) => ({ voter: "bob", key: fresh, ...note })));
const HONEST = withBob({ signer: fresh, number: 2 }, {});
const [KEYS, NOTES] = HONEST.issuerFiles;
const LIST = await HONEST.readList();
const edit = (file, from, to) => utf8(readText(file).replace(from, to));

for (const [name, inputs, expected] of [
  ["an abstainer", withBob({}), { marks: 1 }],
  ["an abstainer with a replacement letter", withBob({}, {}), { marks: 1 }],
  ["a first letter", withBob({ signer: bob }), {}],
  ["a replacement letter", HONEST, { replaced: 1 }],
  ["a proxy", withBob({ signer: ada, number: 2 }, { holder: "ada", key: ada }), { byProxy: 1 }],
  ["a letter that was replaced", withBob({ signer: bob }, {}), { toAsk: ["bob"] }],
  ["a revoked proxy", withBob({ signer: ada, number: 2 }, { holder: "ada", key: ada }, { number: 3 }), { byProxy: 1, toAsk: ["bob"] }],
  ["the newest key of the first round", withBob({ sealed: fresh, signer: fresh }, { origin: EARLIER }), {}],
  ["a key that was replaced in the first round", withBob({ signer: bob }, { origin: EARLIER }), { toAsk: ["bob"] }],
  ["a voter who gave a proxy in the first round", withBob({ signer: bob }, { origin: EARLIER, holder: "ada", key: ada }), {}],
  ["the keys alone", { ...withBob({}), marks: undefined }, { marks: 0 }],
  ["files in the other order, saved by a spreadsheet", { ...HONEST, issuerFiles: [NOTES, edit(edit(KEYS, /,/g, ";"), /^([^]*?)bob/, "\ufeff$1'bob")] }, { replaced: 1 }],
  ["the bureau's roll", { ...HONEST, roll: utf8("id,name,weight\nada,Ada,2\nbob,Bob,1\ncyd,Cyd,1\n") }, { replaced: 1, rollCompared: true }],
])
  test(`accepts ${name}`, async () => {
    const { notes: _, ...report } = await check(inputs);
    assert.deepEqual(report, { voters: 3, marks: 2, replaced: 0, byProxy: 0, toAsk: [], rollCompared: false, ...expected });
  });

for (const [voter, cell] of [["=1+1", "'=1+1"], ["=1+1", "=1+1"], ["'@ada", "''@ada"], ["'t Hart", "'t Hart"]])
  test(`the list may write ${voter} as ${cell}`, async () => {
    const inputs = closedElection([{ voter, signer: ada, issued: ada }]);
    const [keys, notes] = inputs.issuerFiles;
    const list = utf8(readText(await inputs.readList()).replaceAll(voter, cell));
    const report = await check({ ...inputs, readList: async () => list, issuerFiles: [edit(keys, voter, `'${voter}`), notes] });
    assert.equal(report.marks, 1);
  });

const other = issuerOf("rehearsal");
const listWith = (from, to) => ({ ...HONEST, readList: async () => edit(LIST, from, to) });
for (const [name, inputs, rule, code, voters = []] of [
  ["another issuer", { ...HONEST, issuerFiles: [other.keys([{ voter: "ada" }]), other.notes([])] }, "ELG-5", "other-issuer"],
  ["a weak key", withBob({ issued: { public: new Uint8Array(32) } }), "ELG-5", "weak-key", ["bob"]],
  ["a shared key", withBob({ issued: ada }), "ELG-5", "weak-key", ["ada", "bob"]],
  ["the server's key", withBob({ sealed: server, signer: server }), "ELG-5", "key-missing", ["bob"]],
  ["the server's key before the opening", { ...withBob({ sealed: server }), marks: undefined }, "ELG-5", "key-missing", ["bob"]],
  ["a voter whom the issuer does not know", { ...HONEST, issuerFiles: [edit(KEYS, /cyd.*\n/, ""), NOTES] }, "ELG-5", "key-missing", ["cyd"]],
  ["a sealed key from a note of this round", withBob({ sealed: fresh }, {}), "ELG-5", "key-missing", ["bob"]],
  ["a sealed key from a proxy", withBob({ sealed: fresh }, { origin: EARLIER, holder: "dan" }), "ELG-5", "key-missing", ["bob"]],
  ["a vote for an abstainer", withBob({ signer: server }), "ELG-11", "bad-signature", ["bob"]],
  ["the old key under the new number", withBob({ signer: bob, number: 2 }, {}), "ELG-11", "bad-signature", ["bob"]],
  ["a missing note", withBob({ signer: fresh, number: 2 }), "ELG-11", "note-missing", ["bob"]],
  ["a note of another round", withBob({ signer: fresh, number: 2 }, { origin: EARLIER }), "ELG-11", "note-missing", ["bob"]],
  ["another voter's note", withBob({ signer: fresh, number: 2 }, { voter: "cyd" }), "ELG-11", "note-missing", ["bob"]],
  ["a forgery behind a missing note", closedElection([{ voter: "ada", signer: fresh, number: 2 }, { voter: "bob", signer: server }]), "ELG-11", "bad-signature", ["bob"]],
  ["a mark without a signature", listWith(/[\w-]{86}/, ""), "ATT-7", "not-the-list"],
  ["a signature without a mark", listWith("2024-06-11T09:34Z", ""), "ATT-7", "not-the-list"],
  ["a list without keys", listWith(/(,[^,\n]*){3}$/gm, ""), "ATT-7", "not-the-list"],
  ["a list that hides the sealed key", { ...withBob({ sealed: server }), readList: withBob({}).readList }, "ATT-8", "not-the-list"],
  ["a list that hides a mark", { ...withBob({ signer: server }), readList: withBob({}).readList }, "ATT-9", "not-the-list"],
  ["a list with another signature", { ...withBob({ signer: server }), readList: withBob({ signer: bob }).readList }, "ATT-9", "not-the-list"],
  ["a closing that counts a mark of nobody", { ...HONEST, marks: [{ ...HONEST.marks[0], voters: 3, weight: 4 }] }, "ATT-9", "not-the-list"],
  ["a closing with other weights", { ...HONEST, marks: [{ ...HONEST.marks[0], weights: [{ weight: 1, voters: 2 }] }] }, "WGT-5", "not-the-list"],
  ["another roll", { ...HONEST, roll: utf8("id,name,weight\nada,Ada,2\n") }, "ATT-10", "list-differs"],
])
  test(`refuses ${name}`, () => assert.rejects(check(inputs), { name: "Wrong", check: rule, code, voters }));

for (const [name, issuerFiles, code] of [
  ["the letters", [utf8("voter_id,name,code\nada,Ada,DJJK-XMZX-XEQE\n"), NOTES], "keys-format"],
  ["empty files", [utf8(""), utf8("")], "keys-format"],
  ["truncated keys", [KEYS.slice(0, -9), NOTES], "keys-format"],
  ["two keys for a voter", [edit(KEYS, "cyd", "bob"), NOTES], "keys-format"],
  ["the keys twice", [KEYS, KEYS], "notes-format"],
  ["truncated notes", [KEYS, NOTES.slice(0, -9)], "notes-format"],
  ["another issuer's notes", [KEYS, other.notes([{ voter: "bob", key: fresh }])], "notes-format"],
  ["two notes with one number", withBob({}, {}, { key: server }).issuerFiles, "notes-format"],
])
  test(`no verdict and no export for ${name}`, () => assert.rejects(check({ ...HONEST, issuerFiles, readList: assert.fail }), { name: "Unchecked", code }));

test("one damaged download is no verdict, and progress reaches the last mark", async () => {
  const [downloads, context] = [[LIST.slice(0, -50), LIST], contextOf(new Map())];
  await check({ ...HONEST, readList: async () => downloads.shift() }, context);
  assert.deepEqual(context.progress.at(-1), { step: "signatures", done: 2, total: 2 });
});

test("a proxy's page instead of the list is no verdict", () => {
  const api = new Api({ base: "https://vote.test/", token: "" }, { fetch: async () => new Response("<html>") });
  return assert.rejects(check({ ...HONEST, readList: () => api.attendance() }), CouldNotCheck);
});

test("no mutation of a file makes a forged mark pass", async () => {
  const [below, forged] = [seeded("credentials"), withBob({ signer: server, number: 2 }, {})];
  for (let run = 0; run < 90; run++) {
    const [list, ...issuerFiles] = [await forged.readList(), ...forged.issuerFiles].map((file, i) => (i === run % 3 ? mutate(file, below) : file));
    await assert.rejects(check({ ...forged, issuerFiles, readList: async () => list }), (error) => error instanceof Wrong || error instanceof Unchecked);
  }
});

test("unusual keys and signatures get the verdicts of ENC-4", async (context) => {
  const [P, L] = [2n ** 255n - 19n, 2n ** 252n + 27742317777372353535851937790883648493n];
  const little = (value) => writeNumber(value, 32).reverse();
  const ofOrderTwo = Point.fromBytes(little(P - 1n));
  const [A, R] = [5n, 7n].map((scalar) => Point.BASE.multiply(scalar));
  const always = () => true;
  for (const [name, { key = A.toBytes(), a = 5n, commitment = R.toBytes(), r = 7n, excess = 0n }, isValid = () => false] of [
    ["plain", {}, always],
    ["R is neutral", { commitment: little(1n), r: 0n }, always],
    ["R has y above p", { commitment: little(P + 1n), r: 0n }],
    ["R has a negative zero", { commitment: little(1n + 2n ** 255n), r: 0n }],
    ["R has mixed order", { commitment: R.add(ofOrderTwo).toBytes() }],
    ["S is not reduced", { excess: L }],
    ["the key has mixed order", { key: A.add(ofOrderTwo).toBytes() }, (k) => k % 2n === 0n],
    ["the key is neutral", { key: little(1n), a: 0n }],
    ["the key has y above p", { key: little(P + 1n), a: 0n }],
    ["the key is no point", { key: little(2n) }],
  ])
    for (const entry of ["1", "2", "3", "4"].map((seed) => hex(sha256(seed)))) {
      const message = messageOf(readHex(entry));
      const k = readNumber(createHash("sha512").update(concat(commitment, key, message)).digest().reverse()) % L;
      const signature = concat(commitment, little(((r + k * a) % L) + excess));
      const forged = await findForged(ELECTION, [{ entry, key: encoded(key), signature: encoded(signature) }]);
      assert.equal(forged.length === 0, isValid(k), name);
      context.diagnostic(`verdict ${isValid(k)} ${hex(ELECTION)} ${entry} ${hex(key)} ${hex(signature)}`); // Python's must be the same
    }
});
