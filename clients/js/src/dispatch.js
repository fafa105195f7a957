// SPDX-License-Identifier: Apache-2.0
// The far end of a `BackgroundClient`: turns its messages into calls on a `Client`.

import { Client } from "./client.js";
import { Helpers, servePowers } from "./powers.js";

/** @typedef {{ call: number, method: string, given: any[] }} Message */

/**
 * Return a handler for the messages of one `BackgroundClient`.
 *
 * @param {(answer: any, transfer?: Transferable[]) => void} reply
 * @returns {(message: Message) => Promise<void>}
 */
export function dispatcher(reply) {
  /** @type {Client} */
  let client;
  /** @type {Map<number, AbortController>} */
  const running = new Map();
  /** For each `vote`: what makes the client keep its ballot, if the page cancels too late to stop the receipt. @type {Map<number, () => void>} */
  const undos = new Map();
  const startHelper = (/** @type {MessagePort} */ helper) => reply({ helper }, [helper]);
  /** Who waits for the page's headers, by a number of their own. @type {Map<number, (headers: any, failure?: string) => void>} */
  const asking = new Map();
  let asked = 0;
  const askForHeaders = () =>
    new Promise((resolve, reject) => {
      const number = ++asked;
      asking.set(number, (headers, failure) => {
        asking.delete(number);
        if (failure === undefined) resolve(headers);
        else reject(new Error(failure));
      });
      reply({ needsHeaders: number });
    });
  const start = (/** @type {string} */ api, /** @type {any} */ { hasHeaders, ...settings }, helpers = 0) =>
    new Client(api, undefined, { ...settings, headers: hasHeaders ? askForHeaders : undefined }, new Helpers(helpers, startHelper));
  return async ({ call, method, given }) => {
    if (method === "headers") return asking.get(call)?.(given[0], given[1]);
    if (method === "abort") return running.has(call) ? running.get(call)?.abort() : undos.get(call)?.();
    if (method === "help") return servePowers(given[0]);
    const tell = (/** @type {object} */ answer) => reply({ call, ...answer });
    const progress = (/** @type {number} */ done, /** @type {number} */ of) => tell({ progress: [done, of] });
    const copied = (/** @type {string} */ code) => tell({ copied: code });
    const controller = new AbortController();
    const onStart = (/** @type {() => void} */ undo) => undos.set(call, undo);
    const options = { signal: controller.signal, progress, copied, onStart };
    running.set(call, controller);
    try {
      let result;
      if (method === "start") client = start(given[0], given[1], given[2]);
      else if (method === "prepare") result = await client.prepare(given[0], given[1], progress, { ...options, label: given[2] });
      else if (method === "useCode") result = await client.useCode(given[0], given[1], { ...options, extractable: given[2] });
      else result = await /** @type {any} */ (client)[method](...given, options);
      tell({ result });
    } catch (error) {
      const { name, message, check, subject, kind, status, passing, receipt } = /** @type {any} */ (error);
      tell({ error: { name, message, check, subject, kind, status, passing, receipt } });
    } finally {
      running.delete(call);
      if (controller.signal.aborted) undos.get(call)?.();
    }
  };
}
