// SPDX-License-Identifier: Apache-2.0

import { CouldNotCheck, DeviceError, Refused, ServiceError } from "./errors.js";

/**
 * @typedef {object} Waiting
 * @property {(result: any) => void} resolve
 * @property {(error: Error) => void} reject
 * @property {(done: number, of: number) => void} [progress]
 * @property {(code: string) => void} [copied]
 */

/** A `Client` in a Web Worker: the same methods. */
export class BackgroundClient {
  #worker = new Worker(new URL("./worker.js", import.meta.url), { type: "module" });
  /** @type {Map<number, Waiting>} */
  #waiting = new Map();
  #calls = 0;
  /** Why the worker answers no more. @type {DeviceError | undefined} */
  #ended;

  /**
   * @param {string} api Address of the API, with `/v1`.
   * @param {{ voter?: string }} [options] As those of `Client`.
   */
  constructor(api, options = {}) {
    const lacking = new DeviceError("Unsupported", "This browser cannot run the voting program.");
    this.#worker.addEventListener("message", ({ data }) => this.#hear(data));
    this.#worker.addEventListener("error", () => this.#end(lacking));
    this.#worker.postMessage({ call: 0, method: "start", given: [new URL(api, location.href).href, options] });
  }

  /** @type {import("./client.js").Client["verifyDevice"]} */
  verifyDevice = () => this.#call("verifyDevice", []);
  /** @type {import("./client.js").Client["open"]} */
  open = (expected) => this.#call("open", [expected]);
  /** @type {import("./client.js").Client["place"]} */
  place = (contest) => this.#call("place", [contest]);
  /** @type {import("./client.js").Client["prepare"]} */
  prepare = (contest, choice, progress) => this.#call("prepare", [contest, choice], { progress });
  /** @type {import("./client.js").Client["cast"]} */
  cast = (ballot) => this.#call("cast", [ballot]);
  /** @type {import("./client.js").Client["receipt"]} */
  receipt = (ballot) => this.#call("receipt", [ballot]);
  /** @type {import("./client.js").Client["restore"]} */
  restore = (bytes) => this.#call("restore", [bytes]);
  /** @type {import("./client.js").Client["vote"]} */
  vote = (contest, choice, events) => this.#call("vote", [contest, choice], events);
  /** @type {import("./client.js").Client["check"]} */
  check = (given) => this.#call("check", [given]);
  /** @type {import("./client.js").Client["find"]} */
  find = (typed) => this.#call("find", [typed]);
  /** @type {import("./client.js").Client["dispute"]} */
  dispute = (ballot, reference) => this.#call("dispute", [ballot, reference]);

  /** Stop the worker, whatever it does. */
  close() {
    this.#end(new DeviceError("Closed", "The client is closed."));
  }

  /** @param {DeviceError} reason */
  #end(reason) {
    this.#worker.terminate();
    this.#ended ??= reason;
    for (const { reject } of this.#waiting.values()) reject(reason);
    this.#waiting.clear();
  }

  /**
   * @param {string} method
   * @param {unknown[]} given
   * @param {Pick<Waiting, "progress" | "copied">} [events]
   * @returns {Promise<any>}
   */
  #call(method, given, events = {}) {
    if (this.#ended) return Promise.reject(this.#ended);
    const call = ++this.#calls;
    return new Promise((resolve, reject) => {
      this.#waiting.set(call, { resolve, reject, ...events });
      this.#worker.postMessage({ call, method, given });
    });
  }

  /** @param {{ call: number, progress?: [number, number], copied?: string, error?: any, result?: any }} answer */
  #hear({ call, progress, copied, error, result }) {
    const waiting = this.#waiting.get(call);
    if (progress) return waiting?.progress?.(...progress);
    if (copied) return waiting?.copied?.(copied);
    this.#waiting.delete(call);
    if (!error) return waiting?.resolve(result);
    const { name, message, check, kind, status, passing } = error;
    if (passing) return waiting?.reject(new CouldNotCheck(status, kind, check, message));
    if (name === "Refused") return waiting?.reject(new Refused(check, message));
    if (name === "ServiceError") return waiting?.reject(new ServiceError(status, kind, check, message));
    if (name === "DeviceError") return waiting?.reject(new DeviceError(kind, message));
    return waiting?.reject(new Error(message));
  }
}
