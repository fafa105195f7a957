// SPDX-License-Identifier: Apache-2.0
// Asking the web API (WEB), again and again where that can help.

import { concat, readText, utf8 } from "./bytes.js";
import { CouldNotCheck, PASSING, Refused, ServiceError } from "./errors.js";

export const ATTEMPTS = 4;
/** Milliseconds for one answer. */
const PATIENCE = 60_000;
/** Bytes of the longest file that a device reads, the manifest. */
const LONGEST_ANSWER = 4 << 20;
/** What needs to know the voter; all else is asked without cookies. */
const SIGNED_IN = ["slot", "ballot"];
/** What no cache may answer. */
const CHANGING = ["election", "record/checkpoint"];

export class Service {
  #api;
  #fetch;

  /**
   * @param {string} api Address of the API, with `/v1`.
   * @param {typeof fetch} request
   */
  constructor(api, request) {
    this.#api = api.replace(/\/$/, "");
    this.#fetch = request;
  }

  /** Return the bytes of a file. @param {string} path */
  async file(path) {
    try {
      return (await this.#request(path)).bytes;
    } catch (error) {
      throw error instanceof ServiceError && error.status === 404 ? new CouldNotCheck(404, error.kind, error.check, error.message) : error;
    }
  }

  /** Return a file of the log. Nobody signs a «not found»: the log may have grown, or a server lag behind. @param {string} path */
  ofLog = async (path) => {
    const file = await this.file(`record/${path}`).catch(absent);
    if (!file) throw new CouldNotCheck(404, "Unavailable", "BRD-14", "A file of the log cannot be had now.");
    return file;
  };

  /**
   * Return an answer that is a JSON object.
   *
   * @param {string} path
   * @param {Uint8Array | object} [body] Sent as JSON.
   * @param {string} [voter] For whom this is asked: if somebody else is signed in, it is refused (WEB-9).
   * @returns {Promise<Record<string, any>>}
   */
  async json(path, body, voter) {
    const { status, bytes } = await this.#request(path, body, voter);
    const told = objectIn(bytes);
    if (!told) throw notUnderstood(status);
    return told;
  }

  /** Ask until there is an answer that stays. @param {string} path @param {Uint8Array | object} [body] @param {string} [voter] */
  async #request(path, body, voter) {
    const data = body === undefined || body instanceof Uint8Array ? body : utf8(JSON.stringify(body));
    /** @type {Record<string, string>} */
    const headers = data ? { "Content-Type": "application/json" } : {};
    if (voter !== undefined) headers["Evote-Voter"] = encodeURIComponent(voter);
    /** @type {RequestInit} */
    const options = { credentials: SIGNED_IN.includes(path) ? "same-origin" : "omit", headers };
    if (CHANGING.includes(path)) options.cache = "no-store";
    if (data) Object.assign(options, { method: "POST", body: data });
    for (let attempt = 1; ; attempt++) {
      const answer = await this.#ask(path, options);
      if (answer.ok && !isWebPage(answer.bytes)) return answer;
      const refused = answer.ok ? notUnderstood(answer.status) : refusal(answer);
      if (attempt === ATTEMPTS || !PASSING.includes(answer.status)) throw refused;
      await pause(attempt);
    }
  }

  /**
   * Ask once. An answer that does not arrive whole has the status 0.
   *
   * @param {string} path
   * @param {RequestInit} options
   */
  async #ask(path, options) {
    const waiting = new AbortController();
    const end = setTimeout(() => waiting.abort(), PATIENCE);
    try {
      const answer = await this.#fetch(`${this.#api}/${path}`, { ...options, signal: waiting.signal });
      return { ok: answer.ok, status: answer.status, bytes: await bytesOf(answer) };
    } catch (error) {
      if (error instanceof Refused) throw error;
      return { ok: false, status: 0, bytes: new Uint8Array() };
    } finally {
      clearTimeout(end);
    }
  }
}

/** Pass over a file that is not there, or not for us. @param {unknown} error */
export function absent(error) {
  if (error instanceof ServiceError && [401, 403, 404].includes(error.status)) return undefined;
  throw error;
}

/** Wait, longer after each attempt. @param {number} attempt */
export const pause = (attempt) => new Promise((resolve) => setTimeout(resolve, 250 * 3 ** attempt));

/**
 * Do something again as long as it fails for a reason that may pass.
 *
 * @template T
 * @param {() => Promise<T>} act
 * @param {(error: unknown) => boolean} passes
 * @returns {Promise<T>}
 */
export async function patiently(act, passes) {
  for (let attempt = 1; ; attempt++) {
    try {
      return await act();
    } catch (error) {
      if (attempt === ATTEMPTS || !passes(error)) throw error;
      await pause(attempt);
    }
  }
}

/**
 * Read an answer to its end, unless it is longer than anything that is asked for.
 *
 * Spec: ENC-6
 *
 * @param {Response} answer
 */
async function bytesOf({ body }) {
  /** @type {Uint8Array[]} */
  const parts = [];
  const reader = body?.getReader();
  for (let left = LONGEST_ANSWER; reader; ) {
    const { done, value } = await reader.read();
    if (done) break;
    parts.push(value);
    left -= value.length;
    if (left >= 0) continue;
    await reader.cancel();
    throw new Refused("ENC-6", "The service sends more than there can be.");
  }
  return concat(...parts);
}

/** Return the JSON object in an answer, if it is one. @param {Uint8Array} bytes */
function objectIn(bytes) {
  try {
    const told = JSON.parse(readText(bytes));
    return typeof told === "object" && told !== null ? told : undefined;
  } catch {
    return undefined;
  }
}

/** Tell whether a proxy or a hotel's network has answered with a page of its own. @param {Uint8Array} bytes */
const isWebPage = (bytes) => /^\s*<(!doctype|!-- |\?xml|html|head|body|meta|script|title|h1>)/i.test(new TextDecoder().decode(bytes.slice(0, 256)));

/** @param {number} status */
const notUnderstood = (status) => new CouldNotCheck(status, "NotUnderstood", "", "This is no answer of a voting service.");

/** @param {{ status: number, bytes: Uint8Array }} answer */
function refusal({ status, bytes }) {
  if (!status) return new CouldNotCheck(0, "Unreachable", "", "The voting service cannot be reached.");
  const told = objectIn(bytes) ?? {};
  const { error = "ServiceFailed", check = "", message = "The voting service failed." } = told;
  const unchecked = PASSING.includes(status) || status > 500 || (status === 404 && !told.error);
  return new (unchecked ? CouldNotCheck : ServiceError)(status, String(error), String(check), String(message));
}
