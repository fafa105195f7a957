// SPDX-License-Identifier: Apache-2.0
// RMT-8: the page signs and decrypts only after its memory is written, so a write that failed must never look done.

import assert from "node:assert/strict";
import { test } from "node:test";

import { cache, memory } from "../../trustee/page/storage.js";

const refusal = new Error("The disk is full.");

/** Stand in for IndexedDB, which refuses at "open", at "commit" or nowhere; return what the page did with it. */
function install(refusesAt = "") {
  const [items, seen] = [new Map(), { open: 0, durability: [] }];
  const later = (target, success, failure, refuses) => {
    setImmediate(() => (refuses ? Object.assign(target, { error: refusal })[failure]() : target[success]()));
    return target;
  };
  const store = {
    get: (key) => ({ result: items.get(key) }),
    put: (value, key) => (items.set(key, value), { result: key }),
  };
  const database = {
    close: () => seen.open--,
    transaction: (_name, _mode, { durability }) => {
      seen.durability.push(durability);
      return later({ objectStore: () => store }, "oncomplete", "onabort", refusesAt === "commit");
    },
  };
  globalThis.indexedDB = {
    open: () => {
      if (refusesAt !== "open") seen.open++;
      return later({ result: database }, "onsuccess", "onerror", refusesAt === "open");
    },
  };
  return seen;
}

// First, since the page asks once.
test("the memory asks once for persistent storage, without waiting for the answer, and the cache does not", async () => {
  install();
  const asked = [];
  const storage = { persist: () => new Promise((_, reject) => asked.push(reject)) };
  Object.defineProperty(globalThis, "navigator", { value: { storage }, configurable: true });
  await cache.set("link", "x");
  await memory.get("box");
  assert.equal(asked.length, 0);
  await memory.set("box", "root");
  await memory.set("key", "digest");
  assert.equal(asked.length, 1);
  asked[0](new TypeError("Storage is disabled."));
  await memory.set("box", "root");
});

test("a value is written durably and read back, and the database is closed", async () => {
  const seen = install();
  await memory.set("box", "root");
  assert.deepEqual([await memory.get("box"), await memory.get("other")], ["root", undefined]);
  assert.deepEqual([seen.durability[0], seen.open], ["strict", 0]);
});

for (const step of ["open", "commit"])
  test(`a refusal at ${step} fails the memory, and not the cache`, async () => {
    const seen = install(step);
    await assert.rejects(memory.set("box", "root"), refusal);
    await assert.rejects(memory.get("box"), refusal);
    assert.deepEqual([await cache.set("link", "x"), await cache.get("link"), seen.open], [undefined, undefined, 0]);
  });
