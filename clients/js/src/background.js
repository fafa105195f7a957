// SPDX-License-Identifier: Apache-2.0

import { cancellable } from "./cancel.js";
import { CouldNotCheck, DeviceError, Refused, ServiceError } from "./errors.js";
import { pinnedId, verifySettings } from "./settings.js";

/** Milliseconds that a worker may take to load. */
const STARTUP = 60_000;
/** Each makes its own table, and few phones have more fast cores. */
const MOST_WORKERS = 4;

// Bundlers recognise a worker by this exact expression.
const newWorker = () => new Worker(new URL("./worker.js", import.meta.url), { type: "module" });

/** @typedef {import("./client.js").Client} Client */
/** @typedef {import("./client.js").VoteOptions} VoteOptions */
/** @typedef {import("./dispatch.js").Message} Message */

/** A `Client` that runs in a Web Worker. It has the same methods, and `close`. */
export class BackgroundClient {
  /** @type {Worker | undefined} */
  #worker;
  /** They share the work of a large ballot. @type {Worker[]} */
  #helpers = [];
  /** Messages that wait for the worker to start. @type {Message[]} */
  #queue = [];
  /** @type {(message: Message) => unknown} */
  #send = (message) => this.#queue.push(message);
  /** @type {Map<number, VoteOptions & { resolve: (result: any) => void, reject: (error: Error) => void }>} */
  #waiting = new Map();
  #calls = 0;
  #headers;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #startup;
  /** Why the client has stopped. @type {DeviceError | undefined} */
  #ended;

  /**
   * @param {string} api URL of the web API, including `/v1`.
   * @param {import("./settings.js").ClientOptions & { worker?: Worker }} [options] `worker` replaces the built-in worker with a
   *   new one of yours, whose script imports `@evote/client/worker`. It works alone, and `close` terminates it.
   */
  constructor(api, options = {}) {
    if (typeof options !== "object") throw new TypeError("The second argument must be the options. A worker cannot use your `fetch`.");
    const { worker, headers, ...settings } = options;
    verifySettings(api, { ...settings, headers });
    this.#headers = headers;
    if (typeof location === "undefined") {
      this.#end(new DeviceError("Unsupported", "BackgroundClient needs a browser. On a server, use Client."));
      return;
    }
    const start = { call: 0, method: "start", given: [new URL(api, location.href).href, { ...settings, hasHeaders: headers !== undefined }] };
    this.#connect(start, worker).catch(() => this.#end(unsupported()));
  }

  /** Check that this browser can vote. Call it before showing a form. @type {Client["verifyDevice"]} */
  verifyDevice = () => this.#call("verifyDevice", []);
  /** Load the election and verify it against the announced id. @type {Client["open"]} */
  open = async (expected, options) => this.#call("open", [pinnedId(expected) ?? { unpinned: true }], options);
  /** List the signed-in person's ballots, with those held by proxy. @type {Client["contests"]} */
  contests = (options) => this.#call("contests", [], options);
  /** Return the voter's id and weight, to show before they confirm. @type {Client["place"]} */
  place = (contest, options) => this.#call("place", [contest], options);
  /** Encrypt a choice without sending it. @type {Client["prepare"]} */
  prepare = (contest, choice, progress, options) => this.#call("prepare", [contest, choice, options?.label ?? ""], { ...options, progress });
  /** Return a ballot's opening code. It can no longer be sent. @type {Client["audit"]} */
  audit = (ballot) => this.#call("audit", [ballot]);
  /** Return an opening code that names nobody. @type {Client["withoutLabel"]} */
  withoutLabel = (opening) => this.#call("withoutLabel", [opening]);
  /** Derive and keep the voter's key from their voting code. @type {Client["useCode"]} */
  useCode = (contest, code, options) => this.#call("useCode", [contest, code, options?.extractable], options);
  /** Keep the key that another client of this tab derived. @type {Client["useCredential"]} */
  useCredential = (contest, credential, options) => this.#call("useCredential", [contest, credential], options);
  /** Send a ballot and verify its receipt. Safe to repeat. @type {Client["cast"]} */
  cast = (ballot, options) => this.#call("cast", [ballot], options);
  /** Fetch and verify the receipt of a ballot sent earlier. @type {Client["receipt"]} */
  receipt = (ballot, options) => this.#call("receipt", [ballot], options);
  /** Find out whether the box holds a ballot sent earlier, also after the closing. @type {Client["outcome"]} */
  outcome = (ballot, options) => this.#call("outcome", [ballot], options);
  /** Rebuild a ballot from its stored bytes. @type {Client["restore"]} */
  restore = (bytes) => this.#call("restore", [bytes]);
  /** Prepare and cast a ballot. Safe to repeat. @type {Client["vote"]} */
  vote = (contest, choice, options) => this.#call("vote", [contest, choice], options);
  /** Verify a reference and look for its ballot in the log. @type {Client["check"]} */
  check = (given, options) => this.#call("check", [given], options);
  /** Look for the published ballots that have a short code. @type {Client["find"]} */
  find = (typed, options) => this.#call("find", [typed], options);
  /** Return those of some short codes that are in the log. @type {Client["findInLog"]} */
  findInLog = (typed, options) => this.#call("findInLog", [typed], options);
  /** Return the dispute file for a missing ballot. @type {Client["dispute"]} */
  dispute = (ballot, reference, options) => this.#call("dispute", [ballot, reference], options);

  /** Stop the workers. Pending and later calls reject with a `DeviceError` of kind `Closed`. */
  close() {
    this.#end(new DeviceError("Closed", "The client is closed."));
  }

  /**
   * Return a substitute for a built-in worker that did not start.
   *
   * @protected
   * @returns {Promise<typeof import("./dispatch.js").dispatcher>}
   */
  async fallback() {
    // The voter is told to try another browser, so the console must name the cause that only the site can remove.
    console.warn(
      `@evote/client: the worker did not start. Serve the client's scripts from the page's own origin, ${location.origin}, ` +
        "and allow worker-src 'self' in its Content-Security-Policy.",
    );
    throw unsupported();
  }

  /** @param {Message} start @param {Worker} [own] */
  async #connect(start, own) {
    try {
      const worker = own ?? newWorker();
      const helpers = own ? 0 : Math.min(navigator.hardwareConcurrency || 1, MOST_WORKERS) - 1;
      this.#worker = worker;
      await new Promise((resolve, reject) => {
        this.#startup = setTimeout(reject, STARTUP);
        worker.addEventListener("message", ({ data }) => (data?.call === start.call ? resolve(data) : this.#hear(data ?? {})));
        worker.addEventListener("error", reject);
        worker.postMessage({ ...start, given: [...start.given, helpers] });
      }).finally(() => clearTimeout(this.#startup));
      worker.addEventListener("error", () => this.#end(unsupported()));
      this.#send = (message) => worker.postMessage(message);
    } catch (error) {
      if (own || this.#ended) throw error;
      this.#worker?.terminate();
      this.#send = (await this.fallback())((answer) => this.#hear(answer));
      this.#send(start);
    }
    for (const message of this.#queue.splice(0)) if (this.#waiting.has(message.call)) this.#post(message);
  }

  /** The page starts helpers, since a worker cannot in Safari 15. @param {MessagePort} port Leads to the first worker. */
  #startHelper(port) {
    if (this.#ended) return;
    try {
      const helper = newWorker();
      this.#helpers.push(helper);
      helper.addEventListener("error", (event) => event.preventDefault()); // the first worker does its share
      helper.postMessage({ method: "help", given: [port] }, [port]);
    } catch {
      port.close();
    }
  }

  /** A function cannot cross to a worker, so the worker asks for its result. @param {number} call The worker's number. */
  async #sendHeaders(call) {
    try {
      const headers = await (typeof this.#headers === "function" ? this.#headers() : this.#headers);
      this.#send({ call, method: "headers", given: [headers instanceof Headers ? Object.fromEntries(headers) : headers] });
    } catch (error) {
      this.#send({ call, method: "headers", given: [undefined, String(/** @type {any} */ (error)?.message ?? error)] });
    }
  }

  /** @param {DeviceError} reason */
  #end(reason) {
    this.#ended ??= reason;
    for (const [call, { reject }] of this.#waiting) {
      reject(reason);
      this.#abort(call);
    }
    clearTimeout(this.#startup);
    for (const worker of [this.#worker, ...this.#helpers]) worker?.terminate();
  }

  /** @param {number} call */
  #abort(call) {
    this.#waiting.delete(call);
    this.#send({ call, method: "abort", given: [] });
  }

  /** Send a call. An argument that cannot be cloned fails that call only. @param {Message} message */
  #post(message) {
    try {
      this.#send(message);
    } catch (error) {
      this.#hear({ call: message.call, error });
    }
  }

  /**
   * @param {string} method
   * @param {unknown[]} given
   * @param {VoteOptions} [options]
   * @returns {Promise<any>}
   */
  #call(method, given, options) {
    if (this.#ended) return Promise.reject(this.#ended);
    const call = ++this.#calls;
    const ask = () =>
      new Promise((resolve, reject) => {
        this.#waiting.set(call, { ...options, resolve, reject });
        this.#post({ call, method, given });
      });
    return cancellable(options?.signal, ask, () => this.#abort(call));
  }

  /** @param {{ call: number, progress?: [number, number], copied?: string, error?: any, result?: any, helper?: MessagePort, needsHeaders?: number }} answer */
  #hear({ call, progress, copied, error, result, helper, needsHeaders }) {
    if (needsHeaders) return void this.#sendHeaders(needsHeaders);
    if (helper) return this.#startHelper(helper);
    const waiting = this.#waiting.get(call);
    if (progress) return waiting?.progress?.(...progress);
    if (copied) return waiting?.copied?.(copied);
    this.#waiting.delete(call);
    return error ? waiting?.reject(revived(error)) : waiting?.resolve(result);
  }
}

const unsupported = () => new DeviceError("Unsupported", "This browser cannot run the voting program.");

/** Restore the class that an error lost on its way from the worker. @param {any} error */
function revived({ name, message, check, subject, kind, status, passing, receipt }) {
  if (passing) return new CouldNotCheck(status, kind, check, message);
  if (name === "Refused") return new Refused(check, message, subject);
  if (name === "ServiceError") return new ServiceError(status, kind, check, message, receipt);
  if (name === "DeviceError") return new DeviceError(kind, message);
  return name === "TypeError" ? new TypeError(message) : Object.assign(new Error(message), { name });
}
