// SPDX-License-Identifier: Apache-2.0
// Published objects: typed, with exactly one byte string each (ENC-1 to ENC-6).

import { equal, readBase64url, readText, utf8 } from "./bytes.js";
import { JOINED, TEXT } from "./characters.js";
import { Refused, require } from "./errors.js";

/** @typedef {(value: unknown) => boolean} Shape Whether a JSON value is of a kind. */

/**
 * Return the canonical bytes of a JSON value: sorted keys, no white space.
 *
 * Spec: ENC-1
 *
 * @param {unknown} value
 */
export const canonicalBytes = (value) => utf8(JSON.stringify(sorted(value)));

/** @param {unknown} value @returns {unknown} */
function sorted(value) {
  if (Array.isArray(value)) return value.map(sorted);
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1));
  return Object.fromEntries(entries.map(([key, item]) => [key, sorted(item)]));
}

/**
 * Read a published object.
 *
 * @template T
 * @param {Uint8Array} bytes Untrusted.
 * @param {Kind<T>} kind
 * @returns {T}
 * @throws {Refused} ENC-1, ENC-5, ENC-6. It has `isOfLaterRelease` if a later release may know the object.
 */
export function readDocument(bytes, kind) {
  require(bytes.length <= kind.limit, "ENC-6", `${kind.type} exceeds its size limit.`);
  let value;
  try {
    value = JSON.parse(readText(bytes));
  } catch {
    throw new Refused("ENC-5", `${kind.type} is not valid JSON.`);
  }
  if (!kind.shape(value)) {
    const refusal = new Refused("ENC-5", `${kind.type} has an unknown, missing or invalid field.`);
    throw kind.isOfLaterRelease(value) ? Object.assign(refusal, { isOfLaterRelease: true }) : refusal;
  }
  require(equal(canonicalBytes(value), bytes), "ENC-1", `${kind.type} is not in its canonical form.`);
  return value;
}

/**
 * A kind of published object.
 *
 * @template T
 */
export class Kind {
  /**
   * @param {string} type
   * @param {Record<string, Shape> | undefined} fields Of version 1, if there is one, without `type` and `version`.
   * @param {number} limit In bytes.
   * @param {Record<number, Record<string, Shape>>} [later] The fields of each later version.
   * @param {Record<number, Record<string, Shape>>} [optional] The fields that a version may also have.
   */
  constructor(type, fields, limit = 1 << 20, later = {}, optional = {}) {
    this.type = type;
    this.limit = limit;
    const versions = Object.entries({ ...(fields && { 1: fields }), ...later });
    this.shape = either(...versions.map(([one, own]) => object({ type: oneOf(type), version: integer(+one, +one), ...own }, optional[+one])));
    this.newest = Math.max(...versions.map(([one]) => +one));
    /** Whether an object of a known version is well-formed but for one word, in a field to which releases add words. @type {Shape} */
    this.hasNewWord = () => false;
  }

  /** Return whether an object that is not of this shape may be right for a later release. @param {any} value */
  isOfLaterRelease(value) {
    return value?.type === this.type && positive(value.version) && (value.version > this.newest || this.hasNewWord(value));
  }
}

/** @param {Record<string, Shape>} fields @param {Record<string, Shape>} [optional] @returns {Shape} */
export const object = (fields, optional = {}) => (value) =>
  typeof value === "object" &&
  value !== null &&
  !Array.isArray(value) &&
  Object.keys(fields).every((name) => Object.hasOwn(value, name)) &&
  Object.entries(value).every(([name, item]) =>
    Object.hasOwn(fields, name) ? fields[name](item) : Object.hasOwn(optional, name) && optional[name](item),
  );

/** @param {Shape} shape @param {number} least @param {number} most @returns {Shape} */
export const list = (shape, least, most) => (value) =>
  Array.isArray(value) && value.length >= least && value.length <= most && value.every((item) => shape(item));

/** @param {number} least @param {number} most @returns {Shape} */
export const integer = (least, most) => (value) =>
  Number.isSafeInteger(value) && Number(value) >= least && Number(value) <= most;

/** @param {RegExp} pattern Of the whole text. @returns {Shape} */
export const matching = (pattern) => (value) => typeof value === "string" && pattern.test(value);

/** @param {...string} words @returns {Shape} */
export const oneOf = (...words) => (value) => typeof value === "string" && words.includes(value);

/** @param {...Shape} shapes @returns {Shape} */
export const either = (...shapes) => (value) => shapes.some((shape) => shape(value));

/** @param {number} [length] In bytes; any if it is left out. @returns {Shape} */
export const bytes = (length) => (value) => {
  if (typeof value !== "string") return false;
  try {
    const found = readBase64url(value).length;
    return length === undefined || found === length;
  } catch {
    return false;
  }
};

/** @type {Shape} */
export const flag = (value) => typeof value === "boolean";
export const empty = oneOf("");
export const count = integer(0, Number.MAX_SAFE_INTEGER);
export const positive = integer(1, Number.MAX_SAFE_INTEGER);
export const time = integer(0, 253_118_303_999);
export const digest = bytes(32);
export const identifier = matching(/^[a-z0-9]([a-z0-9-]{0,62}[a-z0-9])?$/);
/** Text without characters that can make two texts look alike (ENC-4). */
export const words = matching(new RegExp(`^${TEXT}$`, "u"));
const JOINERS = new RegExp(JOINED, "gu");
/** A title or a candidate's name, which may hold joiners. They count towards its length (ENC-4). @type {Shape} */
export const title = (value) => typeof value === "string" && words(value.replace(JOINERS, (found) => `${found.slice(0, -1)} `));
