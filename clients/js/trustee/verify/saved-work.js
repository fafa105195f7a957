// SPDX-License-Identifier: Apache-2.0
// Verification that need not be repeated, saved in the browser's storage (REC-7, RMT-12).
//
// The saved totals of ballots are what the trustee decrypts, and this page is not the storage's only writer: a browser may give
// all local files one storage. So every value carries a MAC under a key that only the opened share gives.

import { hex, utf8 } from "../../src/bytes.js";
import { sha256 } from "../../src/hashes.js";
import { recall, remember } from "./memory.js";

/** @typedef {Pick<import("./index.js").Context, "memory" | "storageKey">} Store */

/** Raise this whenever a check becomes stricter or a saved value changes its form: all saved work is then done again. */
const WORK_VERSION = 2;

/**
 * Return the key under which a piece of work is saved. It is a hash of everything that the work depends on, never a file's
 * name or tag, so nothing that the server changes later can make a saved result stand for other data.
 *
 * @param {string} name Of the work.
 * @param {string[]} inputs
 */
export const workKey = async (name, inputs) => `${name}/${WORK_VERSION}/${hex(await sha256(utf8(JSON.stringify(inputs))))}`;

/** The key is covered too, so that a value cannot be moved to other work. @param {Store} store @param {string} key @param {string} json */
async function macOf({ storageKey }, key, json) {
  const [secret, message] = /** @type {BufferSource[]} */ ([storageKey, utf8(`${key}\n${json}`)]);
  const hmac = await crypto.subtle.importKey("raw", secret, { name: "HMAC", hash: "SHA-256" }, false, ["sign"]);
  return hex(new Uint8Array(await crypto.subtle.sign("HMAC", hmac, message)));
}

/** @param {Store} store @param {string} key From `workKey`. @param {unknown} value A JSON value. */
export async function saveWork(store, key, value) {
  const json = JSON.stringify(value);
  await remember(store.memory, key, { json, mac: await macOf(store, key, json) });
}

/** Return what this trustee saved. Anything else counts as absent, so the work is done again. @param {Store} store @param {string} key */
export async function savedWork(store, key) {
  const { json, mac } = (await recall(store.memory, key)) ?? {};
  return typeof json === "string" && mac === (await macOf(store, key, json)) ? JSON.parse(json) : undefined;
}

/**
 * Run a check unless it has already passed on the same inputs.
 *
 * @param {Store} store
 * @param {string} name
 * @param {string[]} inputs As in `workKey`.
 * @param {() => Promise<unknown>} check
 */
export async function verifyOnce(store, name, inputs, check) {
  const key = await workKey(name, inputs);
  if (await savedWork(store, key)) return;
  await check();
  await saveWork(store, key, true);
}
