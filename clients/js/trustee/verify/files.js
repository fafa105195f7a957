// SPDX-License-Identifier: Apache-2.0
// Reading the server's files: size limits, and the difference between a fault and a failed or overtaken read (ANS-1, RMT-17).

import { base64url } from "../../src/bytes.js";
import { readDocument } from "../../src/documents.js";
import { sha256 } from "../../src/hashes.js";
import { NotDue, Unchecked, Wrong, checking, ensure } from "./outcomes.js";

/** @typedef {import("./index.js").Context} Context */

const ATTEMPTS = 6;
const PAUSE_MILLISECONDS = 1500;
/** Number of small files requested in parallel. */
export const AT_ONCE = 6;
/** The limit of any file outside the log. */
export const MAX_FILE_BYTES = 64 << 20;

/** Return the SHA-256 of a file as documents and log entries write it. @param {Uint8Array} bytes */
export const digestOf = async (bytes) => base64url(await sha256(bytes));

/** The files of `record/` and `acts/`, as one listing shows them. Their contents are untrusted. */
export class ServerFiles {
  #context;
  #listing;

  /** @param {Context} context @param {Map<string, { size: number, tag: string }>} listing */
  constructor(context, listing) {
    this.#context = context;
    this.#listing = listing;
  }

  /** @param {Context} context */
  static async list(context) {
    const listing = Object.entries(await request(context, "", () => context.source.list()));
    return new ServerFiles(context, new Map(listing.filter(([name]) => /^(record|acts)\//.test(name))));
  }

  /** @param {string} name */
  has(name) {
    return this.#listing.has(name);
  }

  /** Return the names that begin with a prefix, sorted. @param {string} prefix */
  below(prefix) {
    return [...this.#listing.keys()].filter((name) => name.startsWith(prefix)).sort();
  }

  /** Return the size of a file that must exist. @param {string} name @param {string} [rule] Broken if it does not. */
  size(name, rule = "REC-2") {
    const listed = this.#listing.get(name);
    ensure(listed, rule, name);
    return listed.size;
  }

  /** @param {ServerFiles} other */
  isSameAs(other) {
    const tags = [...this.#listing].every(([name, { tag }]) => other.#listing.get(name)?.tag === tag);
    return tags && this.#listing.size === other.#listing.size;
  }

  /**
   * @param {string} name
   * @param {number} limit In bytes.
   * @param {string} [rule] Broken if the file is missing or too long.
   */
  async bytes(name, limit, rule = "REC-2") {
    const size = this.size(name, rule);
    ensure(size <= limit, rule, name);
    const bytes = await request(this.#context, name, () => this.#context.source.read(name, limit));
    if (bytes.length !== size) throw new Unchecked("unreadable", name); // cut short, or replaced since the listing
    return bytes;
  }

  /**
   * Read a canonical document, and return it with its digest.
   *
   * @template T
   * @param {string} name
   * @param {import("../../src/documents.js").Kind<T>} kind
   * @param {string} [rule] As in `bytes`.
   * @returns {Promise<{ document: T, digest: string }>}
   */
  async read(name, kind, rule) {
    const bytes = await this.bytes(name, kind.limit, rule);
    return { document: await checking(name, () => readDocument(bytes, kind)), digest: await digestOf(bytes) };
  }
}

/**
 * @template T
 * @param {Context} context
 * @param {string} name
 * @param {() => Promise<T | undefined>} send
 */
async function request({ signal }, name, send) {
  signal?.throwIfAborted();
  try {
    const answer = await send();
    if (answer) return answer;
  } catch (error) {
    signal?.throwIfAborted();
    throw new Unchecked("unreadable", name, error);
  }
  throw new Unchecked("unreadable", name);
}

/**
 * Run a verification over the server's files. A fault is reported only if it is found twice, in files that were downloaded
 * twice, while the listing stayed the same: the server may be publishing, and a transfer may be damaged.
 *
 * @template T
 * @param {Context} context
 * @param {(files: ServerFiles) => Promise<T>} verify
 * @returns {Promise<T>}
 */
export async function withRereading(context, verify) {
  const { signal, pause = () => new Promise((resume) => setTimeout(resume, PAUSE_MILLISECONDS)) } = context;
  let files = await ServerFiles.list(context);
  let suspected = "";
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    try {
      return await verify(files);
    } catch (error) {
      signal?.throwIfAborted();
      if (error instanceof NotDue) throw error;
      const failure = error instanceof Wrong || error instanceof Unchecked ? error : new Unchecked("device", "", error);
      if (failure.code === "device" || failure.code === "memory") throw failure;
      await pause();
      const [before, after] = [files, await ServerFiles.list(context)];
      const isStable = after.isSameAs(before);
      if (isStable && suspected === failure.name) throw failure;
      [files, suspected] = [after, isStable ? failure.name : ""];
    }
  }
  throw new Unchecked("changed");
}

/**
 * Map items with a bounded number of calls under way. After a failure no call is started; those under way finish, so that
 * their work can be saved, and the failure of the earliest item is thrown.
 *
 * @template T, R
 * @param {T[]} items
 * @param {number} atOnce
 * @param {(item: T, index: number) => Promise<R>} call
 * @returns {Promise<R[]>}
 */
export async function mapBounded(items, atOnce, call) {
  /** @type {R[]} */
  const results = [];
  /** @type {Map<number, unknown>} */
  const failures = new Map();
  let next = 0;
  const work = async () => {
    while (next < items.length && failures.size === 0) {
      const index = next++;
      try {
        results[index] = await call(items[index], index);
      } catch (error) {
        failures.set(index, error);
      }
    }
  };
  await Promise.all(Array.from({ length: atOnce }, work));
  if (failures.size) throw failures.get(Math.min(...failures.keys()));
  return results;
}
