// SPDX-License-Identifier: GPL-3.0-or-later
// Draws QR codes in a worker, one after another.

let worker;
let last = Promise.resolve();

/** @param {string} text @returns {Promise<SVGElement>} */
export async function qrPicture(text) {
  worker ??= new Worker(new URL("./qr-worker.js", import.meta.url), { type: "module" });
  const ask = () => new Promise((onmessage, onerror) => Object.assign(worker, { onmessage, onerror }).postMessage(text));
  const { data } = await (last = last.then(ask, ask));
  return new DOMParser().parseFromString(data, "image/svg+xml").documentElement;
}
