// SPDX-License-Identifier: Apache-2.0
// What every long operation takes: workers to compute with, and a way to wait out network failures.

import { CouldNotCheck } from "../../src/errors.js";
import { range } from "./numbers.js";

/**
 * @typedef {object} Work
 * @property {import("../workers.js").WorkerPool} pool
 * @property {AbortSignal} [signal] Stops the operation, which throws the signal's reason.
 * @property {(done: number, total: number) => void} [onProgress]
 */

/**
 * @typedef {object} Waiting
 * @property {AbortSignal} [signal]
 * @property {(milliseconds: number) => Promise<void>} [sleep] Replaces the timer; for tests.
 */

const RETRY_PAUSE = 2000;

/** Split a list into at most `count` consecutive parts of about equal length. @template T @param {T[]} list @param {number} count */
export function split(list, count) {
  const parts = Math.min(count, list.length);
  const border = (/** @type {number} */ i) => Math.floor((i * list.length) / parts);
  return range(parts).map((i) => list.slice(border(i), border(i + 1)));
}

/** @param {number} milliseconds @param {Waiting} waiting */
export async function pause(milliseconds, { signal, sleep }) {
  signal?.throwIfAborted();
  await (sleep ? sleep(milliseconds) : new Promise((resolve) => setTimeout(resolve, milliseconds)));
  signal?.throwIfAborted();
}

/**
 * Repeat requests until the server answers. A network failure says nothing about anybody, and is never a refusal (ANS-1).
 *
 * @template T
 * @param {() => Promise<T>} requests Safe to repeat.
 * @param {Waiting} waiting
 * @param {() => void} [onOffline]
 * @returns {Promise<T>}
 */
export async function retrying(requests, waiting, onOffline) {
  for (;;) {
    waiting.signal?.throwIfAborted();
    try {
      return await requests();
    } catch (error) {
      if (!(error instanceof CouldNotCheck)) throw error;
    }
    onOffline?.();
    await pause(RETRY_PAUSE, waiting);
  }
}
