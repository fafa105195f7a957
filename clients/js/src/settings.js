// SPDX-License-Identifier: Apache-2.0
// Checks what a page passes in. A missing setting is a programming error, and must never look like fraud or an outage.
import { readHex } from "./bytes.js";

/**
 * @typedef {object} ClientOptions
 * @property {string} [voter] Id of the voter the page was rendered for. If somebody else signs in meanwhile, no ballot is cast
 *   in their name: the call fails with a `ServiceError` of kind `AnotherVoter`.
 * @property {string} [holder] Id of the elector who is signed in instead, and casts the ballot of `voter` by proxy.
 * @property {SignInHeaders | (() => SignInHeaders | Promise<SignInHeaders>)} [headers] What signs the voter in, such as
 *   `{ Authorization: "Bearer …" }`. A function is called on the page before each request that names the voter; if it throws,
 *   the call fails with `NotSignedIn`. No other request gets these headers, and no redirect is followed with them.
 * @property {number} [timeout] Milliseconds to wait for a silent server; 10,000 by default. Uploads get extra time, and each
 *   timeout doubles the next wait, up to a minute.
 */

/** @typedef {Record<string, string> | Headers} SignInHeaders */
/** @typedef {string | { unpinned: true }} ExpectedElection */

/** @param {string} api @param {ClientOptions} options */
export function verifySettings(api, { voter, holder, timeout, headers, ...others }) {
  const [unknown] = Object.keys(others);
  if (unknown) throw new TypeError(`There is no option \`${unknown}\`. To send a token, use \`headers\`.`);
  if (headers !== undefined && typeof headers !== "function") checkedHeaders(headers);
  if (holder !== undefined && voter === undefined) throw new TypeError("With `holder`, `voter` must name the giver of the proxy.");
  if (api === undefined || api === null) throw new TypeError('The URL of the web API is missing, for example "/vote/v1".');
  if (timeout !== undefined && !(typeof timeout === "number" && timeout > 0 && timeout <= 86_400_000))
    throw new TypeError("The timeout must be a positive number of milliseconds, at most a day.");
}

/** Return the option `headers`, or its function's result. The error never quotes a token. @param {SignInHeaders} headers */
export function checkedHeaders(headers) {
  try {
    if (headers instanceof Headers || headers.constructor.name === "Object") return new Headers(headers);
  } catch {
    // refused below
  }
  throw new TypeError('`headers` must be an object such as { Authorization: "Bearer …" }, or a function that returns one.');
}

/**
 * Return the election id that `open` must insist on, or undefined if the caller opted out.
 *
 * @param {ExpectedElection} expected
 */
export function pinnedId(expected) {
  if (typeof expected === "string" && /^[0-9a-f]{64}$/i.test(expected.replace(/\s/g, ""))) return expected;
  if (typeof expected === "object" && expected?.unpinned === true) return undefined;
  const advice = "Pass the announced election id (64 hexadecimal digits), or { unpinned: true } to accept any election.";
  throw new TypeError(`The election id is missing or malformed. ${advice}`);
}

/**
 * Return the bytes of an election id that is given as bytes or as for `open`, or undefined if the caller opted out.
 *
 * @param {Uint8Array | ExpectedElection} expected
 */
export function announcedId(expected) {
  if (ArrayBuffer.isView(expected) && expected.length === 32) return expected;
  const text = pinnedId(/** @type {ExpectedElection} */ (expected));
  return text === undefined ? undefined : readHex(text);
}
