// SPDX-License-Identifier: Apache-2.0
// The trustee's verifier on an example record, while the network, the server, the storage or the device fails.

import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";

import { base64url, utf8, writeNumber } from "../../src/bytes.js";
import { Unchecked, Wrong, verifyAdoption } from "../../trustee/verify/index.js";
import { followElection } from "../../trustee/verify/memory.js";
import { previewBox, verifyClosing } from "../../trustee/verify/procedures.js";
import { WorkerPool } from "../../trustee/workers.js";
import { ROOT, Storage, contextOf, json, mutate, readFolder, seeded, sha256 } from "./support.js";

const FILES = readFolder(join(ROOT, "examples/record-eventful"), "record/");
const BUNDLE = "record/ballots/000.p/26";
const MUTATIONS = Number(process.env.EVOTE_MUTATIONS ?? 1);

const first = contextOf(FILES);
const closed = await verifyClosing(first);
/** Return a context in a browser that has checked the key, and nothing else. */
const fresh = (files = FILES, changes = {}) => contextOf(files, { memory: first.memory.keyChecks(), keys: first.keys, ...changes });
const changed = (name, bytes) => new Map([...FILES, [name, bytes]]);

test("the sums are the published ones, which are not read", () => {
  assert.deepEqual(closed.sums.map((sum) => sum.name), ["council-north", "council-south"]);
  for (const { name, ciphertext } of closed.sums)
    assert.equal(base64url(writeNumber(ciphertext, 128)), json(FILES.get(`record/sums/${name}.json`)).ciphertext);
  assert.ok(!first.reads.some((name) => name.startsWith("record/sums/")));
});

test("the counts are those of the seats record, and neither ballots nor drill are read again", async () => {
  const context = contextOf(FILES, { memory: first.memory });
  const { results, election } = await verifyAdoption(context);
  const seats = json(FILES.get("record/seats/council.json"));
  assert.deepEqual(results[0].questions, [{ question: "council", blank: seats.blank, votes: seats.lists.map((list) => list.votes), struck: [] }]);
  assert.deepEqual([closed.election.remembered, election.remembered], [false, true]);
  assert.ok(first.reads.includes(BUNDLE) && !context.reads.includes(BUNDLE) && !context.reads.includes("record/drill.json"));
});

test("progress ends at the total, and the preview estimates only what is left", async () => {
  const ballots = closed.box.contests[0].ballots;
  assert.deepEqual(first.progress.at(-1), { step: "ballots", done: ballots, total: ballots });
  const [before, after] = [await previewBox(fresh()), await previewBox(first)];
  assert.deepEqual([before.closing.fingerprint, before.bytes], [closed.closing.fingerprint, FILES.get(BUNDLE).length]);
  assert.ok(before.seconds > 0);
  assert.deepEqual([after.bytes, after.seconds], [0, 0]);
});

test("saved totals that another page has altered, moved or made are not decrypted", async () => {
  const keyOf = (kind) => [...first.memory.values.keys()].find((key) => key.startsWith(`verify/${kind}/`));
  const saved = first.memory.values.get(keyOf("ballots"));
  const other = contextOf(FILES, { storageKey: sha256("another trustee") });
  await verifyClosing(other);
  const altered = saved.replace(/[0-9a-f]{200,}/, "5"); // a unit's product becomes a number of the writer's choice
  for (const value of [altered, first.memory.values.get(keyOf("key")), other.memory.values.get(keyOf("ballots")), "null", "7"]) {
    const context = fresh();
    context.memory.values.set(keyOf("ballots"), value);
    assert.deepEqual((await verifyClosing(context)).sums, closed.sums);
    assert.ok(context.reads.includes(BUNDLE));
  }
});

test("the ballots of one bundle are shared among all workers, and give the same sums", async () => {
  const context = fresh(FILES, { pool: new WorkerPool(undefined, 4) });
  assert.deepEqual((await verifyClosing(context)).sums, closed.sums);
  const done = context.progress.filter(({ step }) => step === "ballots").map((update) => update.done);
  assert.deepEqual([new Set(done).size, done[0], done.at(-1)], [5, 0, closed.box.contests[0].ballots]);
  assert.deepEqual((await verifyClosing({ ...context, pool: new WorkerPool() })).sums, closed.sums);
  assert.equal(context.reads.filter((name) => name === BUNDLE).length, 1);
});

test("a rehearsal, whose seal needs no signature, cannot void a real election", async () => {
  const real = { keys: "1", id: "a", seal: "a", mode: "REAL", supersedes: [], opened: false };
  const replacing = { ...real, keys: "2", id: "b", seal: "b", supersedes: ["a"] };
  const memory = new Storage();
  for (const election of [real, { ...replacing, mode: "TEST" }, real]) await followElection(memory, election);
  await followElection(memory, { ...replacing, keys: "3", id: "c" });
  await assert.rejects(followElection(memory, real), { check: "RMT-15" });
});

test("another share's key is refused", () =>
  assert.rejects(verifyClosing(fresh(FILES, { keys: new Uint8Array(32) })), { name: "Wrong", code: "other-key" }));

test("a read that fails, finds nothing or is cut short is no verdict, and nothing of it is kept", async () => {
  const failures = [() => Promise.reject(new TypeError("offline")), () => undefined, (name) => FILES.get(name).slice(1)];
  const context = fresh();
  for (const [i, failing] of [...new Set(first.reads)].filter((name) => !name.endsWith("drill.json")).entries()) {
    const source = { ...context.source, read: async (name) => (name === failing ? failures[i % 3](name) : FILES.get(name)) };
    await assert.rejects(verifyClosing(fresh(FILES, { source })), { name: "Unchecked", code: "unreadable", subject: failing });
  }
  const source = { ...context.source, list: failures[0] };
  await assert.rejects(verifyClosing({ ...context, source }), { name: "Unchecked", code: "unreadable" });
  assert.deepEqual((await verifyClosing(context)).sums, closed.sums);
});

test("a transfer that is damaged once is read again", async () => {
  const { source } = fresh();
  const damaged = [FILES.get(BUNDLE).map((byte, i) => byte ^ Number(i === 500))];
  const read = async (name) => (name === BUNDLE && damaged.pop()) || source.read(name);
  assert.deepEqual((await verifyClosing(fresh(FILES, { source: { ...source, read } }))).sums, closed.sums);
  assert.equal(damaged.length, 0);
});

test("a fault that goes away with the next publication is not reported", async () => {
  const files = changed("record/open.json", utf8("{}"));
  const pause = async () => files.set("record/open.json", FILES.get("record/open.json"));
  assert.deepEqual((await verifyClosing(fresh(files, { pause }))).sums, closed.sums);
});

test("files that keep changing, or that the log does not name yet, are no verdict", async () => {
  const files = changed("record/open.json", utf8("{}"));
  const pause = async () => files.set(`acts/${files.size}`, utf8(""));
  await assert.rejects(verifyClosing(fresh(files, { pause })), { name: "Unchecked", code: "changed" });
  for (const name of ["record/events/99.json", "record/tile/0/000.p/27"])
    await assert.rejects(verifyClosing(fresh(changed(name, utf8("")))), { name: "Unchecked", code: "changed", subject: name });
});

test("a file above its limit is refused without being read", async () => {
  const context = fresh(changed("record/open.json", new Uint8Array(2 ** 20 + 1)));
  await assert.rejects(verifyClosing(context), { name: "Wrong", check: "REC-2" });
  assert.ok(!context.reads.includes("record/open.json"));
});

test("a storage or a worker that fails is no verdict", async () => {
  const refuse = () => Promise.reject(new Error("full"));
  for (const memory of [{ get: refuse }, { get: async () => undefined, set: refuse }]) {
    await assert.rejects(verifyClosing(fresh(FILES, { memory })), { name: "Unchecked", code: "memory" });
  }
  const pool = new WorkerPool(() => assert.fail("out of memory"));
  await assert.rejects(verifyClosing(fresh(FILES, { pool })), { name: "Unchecked", code: "device" });
});

test("a cancelled verification ends with the signal's reason", async () => {
  const [controller, reason] = [new AbortController(), new Error("cancelled")];
  const onProgress = ({ step }) => step === "ballots" && controller.abort(reason);
  await assert.rejects(verifyClosing(fresh(FILES, { signal: controller.signal, onProgress })), (error) => error === reason);
});

test("no mutation of a file that is read is accepted, or breaks the verifier", async () => {
  const [context, below] = [fresh(), seeded("record")];
  await verifyAdoption(context);
  for (const name of new Set(context.reads))
    for (let run = 0; run < MUTATIONS; run++)
      await assert.rejects(verifyAdoption(fresh(changed(name, mutate(FILES.get(name), below)))), (error) => {
        assert.ok(error instanceof Wrong, `${name}: ${error instanceof Unchecked ? error.cause?.stack : error.stack}`);
        return true;
      });
});
