// SPDX-License-Identifier: Apache-2.0
// What the browser keeps between visits (RMT-8): links, encrypted share files, and what was verified, signed and decrypted.
// A code or an opened share never comes here.

import { hex } from "../../src/bytes.js";

const STORE = "memory";

/** @returns {Promise<IDBDatabase>} */
const open = () =>
  new Promise((resolve, reject) => {
    const request = indexedDB.open("evote-trustee", 1);
    request.onupgradeneeded = () => request.result.createObjectStore(STORE);
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });

/**
 * Run one request, and resolve only when its transaction is on disk. The database is opened each time, since the user may
 * erase it while the page is open.
 *
 * @param {IDBTransactionMode} mode
 * @param {(store: IDBObjectStore) => IDBRequest} act
 * @returns {Promise<any>}
 */
async function transact(mode, act) {
  const database = await open();
  try {
    return await new Promise((resolve, reject) => {
      const transaction = database.transaction(STORE, mode, { durability: "strict" });
      const request = act(transaction.objectStore(STORE));
      transaction.oncomplete = () => resolve(request.result);
      transaction.onabort = () => reject(transaction.error);
    });
  } finally {
    database.close();
  }
}

const get = (/** @type {string} */ key) => transact("readonly", (store) => store.get(key));
const put = (/** @type {string} */ key, /** @type {unknown} */ value) => transact("readwrite", (store) => store.put(value, key));

let hasAskedToPersist = false;

/** Ask the browser not to evict the store. Firefox asks its user, who may never answer, so nothing waits for this. */
async function askToPersist() {
  if (hasAskedToPersist) return;
  hasAskedToPersist = true;
  await navigator.storage.persist();
}

/** One store for all elections. Its methods reject if the browser refuses. */
export const memory = {
  get,
  set(/** @type {string} */ key, /** @type {unknown} */ value) {
    askToPersist().catch(() => {});
    return put(key, value);
  },
};

/** The same store, for what the page can do without. */
export const cache = {
  get: (/** @type {string} */ key) => get(key).catch(() => undefined),
  set: (/** @type {string} */ key, /** @type {unknown} */ value) => put(key, value).catch(() => undefined),
};

/** Where the encrypted file is cached. It is `true` if the trustee opened a file that is not to be kept. @param {Uint8Array} keys @param {string} trustee */
export const shareEntry = (keys, trustee) => `share/${hex(keys)}/${trustee}`;

/**
 * Compare and write the memory while no other tab can, so that two tabs cannot each serve one box (SHR-5).
 *
 * @param {() => Promise<void>} act
 */
export const exclusively = async (act) => await navigator.locks.request("evote/memory", act);
