// SPDX-License-Identifier: Apache-2.0
// The client in a thread of its own, so that the page answers while a ballot is encrypted.

import { Client } from "./client.js";

/** @type {Client} */
let client;

self.addEventListener("message", async ({ data: { call, method, given } }) => {
  const tell = (/** @type {object} */ answer) => self.postMessage({ call, ...answer });
  const progress = (/** @type {number} */ done, /** @type {number} */ of) => tell({ progress: [done, of] });
  const copied = (/** @type {string} */ code) => tell({ copied: code });
  try {
    if (method === "start") client = new Client(given[0], undefined, given[1]);
    else if (method === "vote") tell({ result: await client.vote(given[0], given[1], { progress, copied }) });
    else if (method === "prepare") tell({ result: await client.prepare(given[0], given[1], progress) });
    else tell({ result: await /** @type {any} */ (client)[method](...given) });
  } catch (error) {
    const { name, message, check, kind, status, passing } = /** @type {any} */ (error);
    tell({ error: { name, message, check, kind, status, passing } });
  }
});
