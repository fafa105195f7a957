// SPDX-License-Identifier: Apache-2.0
// A server's files and a browser's storage, in memory, for the tests of the trustee's verifier.

import { createHash } from "node:crypto";
import { readFileSync, readdirSync } from "node:fs";
import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";

import { WorkerPool } from "../../trustee/workers.js";

export const ROOT = fileURLToPath(new URL("../../../../", import.meta.url));
export const sha256 = (bytes) => new Uint8Array(createHash("sha256").update(bytes).digest());
export const json = (bytes) => JSON.parse(Buffer.from(bytes).toString());
export const vectors = (name) => json(readFileSync(join(ROOT, `tests/vectors/${name}.json`)));

/** Return the plain files of a folder, by name. Like the server, it leaves out symbolic links. */
export function readFolder(folder, prefix = "") {
  const entries = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const paths = entries.map((entry) => join(entry.parentPath, entry.name));
  return new Map(paths.map((path) => [prefix + relative(folder, path), new Uint8Array(readFileSync(path))]));
}

export class Storage {
  constructor(entries = []) {
    this.values = new Map(entries);
  }

  async get(key) {
    return JSON.parse(this.values.get(key) ?? "null") ?? undefined;
  }

  async set(key, value) {
    this.values.set(key, JSON.stringify(value));
  }

  /** Return a storage that has only the checks of keys. They are slow, and most test records have the same key. */
  keyChecks() {
    return new Storage([...this.values].filter(([key]) => key.startsWith("verify/key/")));
  }
}

/** Return a context over a map of files, which may be changed later. `reads` and `progress` collect what happens. */
export function contextOf(files, changes = {}) {
  const [reads, progress] = [[], []];
  const tagOf = (bytes) => Buffer.from(sha256(bytes)).toString("hex");
  return {
    source: {
      list: async () => Object.fromEntries([...files].map(([name, bytes]) => [name, { size: bytes.length, tag: tagOf(bytes) }])),
      async read(name) {
        reads.push(name);
        return files.get(name)?.slice();
      },
    },
    memory: new Storage(),
    exclusively: (act) => act(),
    storageKey: sha256("one trustee"),
    pool: new WorkerPool(),
    keys: sha256(files.get("acts/proposed/keys.json") ?? files.get("record/keys.json") ?? ""),
    now: () => 4e9,
    pause: async () => {},
    onProgress: (update) => progress.push(update),
    reads,
    progress,
    ...changes,
  };
}

/** Return a stand-in for a trustee's opened share, which counts its uses. */
export function shareOf(id) {
  const use = async () => share.uses++;
  const share = { trustee: { id }, uses: 0, signAct: use, decrypt: use };
  return share;
}

/** Return a seeded source of whole numbers below a bound. */
export function seeded(seed) {
  let counter = 0;
  return (bound) => Buffer.from(sha256(`${seed} ${counter++}`)).readUInt32BE() % bound;
}

/** Return other bytes: one is replaced, inserted or removed, or the end is cut off. */
export function mutate(bytes, below) {
  const [at, symbols] = [below(bytes.length), Buffer.from('{}[]",:0159-_=+/ \n\0Aae\xff', "latin1")];
  const byte = below(2) ? symbols[below(symbols.length)] : bytes[at] ^ (1 << below(8));
  const [head, tail] = [bytes.subarray(0, at), bytes.subarray(at + 1)];
  const parts = [[head, [byte], tail], [head, [byte, bytes[at]], tail], [head, tail], [head]][[0, 0, 0, 0, 1, 2, 3][below(7)]];
  const mutated = new Uint8Array(Buffer.concat(parts.map((part) => Uint8Array.from(part))));
  return Buffer.compare(mutated, bytes) ? mutated : mutate(bytes, below);
}
