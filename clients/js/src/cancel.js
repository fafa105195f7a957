// SPDX-License-Identifier: Apache-2.0
// Cancellation, without the parts of AbortSignal that the oldest supported browsers lack.

/**
 * @typedef {object} CallOptions
 * @property {AbortSignal} [signal] Cancels the call, which rejects with the signal's reason. A ballot that is already on its way
 *   may still be counted: ask for its `receipt`.
 */

/** @param {AbortSignal} [signal] */
export function throwIfAborted(signal) {
  if (signal?.aborted) throw reasonOf(signal);
}

/** @param {AbortSignal} signal */
const reasonOf = (signal) => signal.reason ?? new DOMException("The call was cancelled.", "AbortError");

/**
 * Run a task, but reject as soon as the signal is aborted.
 *
 * @template T
 * @param {AbortSignal | undefined} signal
 * @param {() => Promise<T>} task
 * @param {() => void} [stop] Stops the task.
 * @returns {Promise<T>}
 */
export async function cancellable(signal, task, stop) {
  if (!signal) return task();
  throwIfAborted(signal);
  let cancel = () => {};
  return new Promise((resolve, reject) => {
    cancel = () => {
      reject(reasonOf(signal));
      stop?.();
    };
    signal.addEventListener("abort", cancel);
    task().then(resolve, reject);
  }).finally(() => signal.removeEventListener("abort", cancel));
}
