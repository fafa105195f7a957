// SPDX-License-Identifier: Apache-2.0
// Streaming the log's ballots through the workers, with bounded memory and saved progress (RMT-12, BAL-4, REC-7).

import { hex } from "../../src/bytes.js";
import { MAX_BALLOT_BYTES } from "./batch.js";
import { mapBounded } from "./files.js";
import { total } from "./kinds.js";
import { recall, remember, workKey } from "./memory.js";
import { checking, ensure } from "./outcomes.js";

/** @typedef {import("./batch.js").BundleSummary} BundleSummary */
/** @typedef {import("./index.js").Context} Context */
/** @typedef {import("./record.js").VerifiedRecord} VerifiedRecord */
/** @typedef {{ name: string, first: number, digests: string[], size: number, key: string }} Bundle */

/**
 * The verified ballots of a counting unit.
 *
 * @typedef {object} UnitTotal
 * @property {number} ballots
 * @property {number} weight
 * @property {Map<number, number>} byWeight The number of ballots of each weight.
 * @property {bigint[]} products The weighted product of each ciphertext; empty without ballots.
 */

/** A larger batch would gain little, and a reload would lose more. */
const BATCH_BYTES = 16 << 20;
/** The most ballot bytes held at once, unless a single bundle is larger. */
const HELD_BYTES = 128 << 20;
/** Several batches for each worker let all finish together, and keep the progress moving. */
const BATCHES_PER_WORKER = 2;
/** About how many multiplications modulo n² a batch costs for each form, with parsing. `benchmarks.trustee` shows the fit. */
const MULTIPLICATIONS_PER_FORM = 24;

/**
 * Verify every ballot of the log, and return the total of each unit.
 *
 * @param {VerifiedRecord} record
 * @param {Context} context
 * @returns {Promise<Map<string, UnitTotal>>}
 */
export async function verifyBallots(record, { memory, pool, signal, onProgress }) {
  const { files, log, manifest, election: { id, key } } = record; // prettier-ignore
  const totals = new Totals(manifest, key.square);
  const ballots = log.ofKind("ballot").length;
  const report = () => onProgress?.({ step: "ballots", done: totals.squares.size, total: ballots });
  const pending = await pendingBundles(record, memory, (summary, name) => totals.add(summary, name));
  report();
  const batches = inBatches(pending, pool.size);
  const largest = batches.reduce((most, batch) => Math.max(most, sizeOf(batch)), 1);
  // One batch more than there are workers, so that the next is downloaded while they compute.
  const atOnce = Math.max(1, Math.min(pool.size + 1, Math.floor(HELD_BYTES / largest)));
  const election = { id, manifest, key: { n: key.n, h: key.h, base: key.base, bits: key.bits } };
  await mapBounded(batches, atOnce, async (batch) => {
    /** @type {(Bundle & { bytes: Uint8Array })[]} */
    const bundles = [];
    for (const bundle of batch)
      bundles.push({ ...bundle, bytes: await files.bytes(bundle.name, bundle.digests.length * (4 + MAX_BALLOT_BYTES), "BRD-12") });
    const summaries = await checking(batch[0].name, () => pool.run("verifyBundles", [election, bundles], { signal }));
    for (const [i, bundle] of batch.entries()) {
      await remember(memory, bundle.key, summaries[i]);
      totals.add(summaries[i], bundle.name);
    }
    report();
  });
  return totals.units;
}

/**
 * Estimate the download and the computation that `verifyBallots` still needs on this device.
 *
 * @param {VerifiedRecord} record
 * @param {Context} context
 */
export async function estimateBallots(record, { memory, pool, signal }) {
  const pending = await pendingBundles(record, memory, () => {});
  const bytes = sizeOf(pending);
  if (bytes === 0) return { bytes, seconds: 0 };
  const { key } = record.election;
  const bytesPerForm = ((key.ciphertextBytes + 32 + key.responseBits / 8) * 4) / 3; // a, e and z, in base64url
  const multiplication = await pool.run("timeMultiplication", [key.base, key.n], { signal });
  const workers = Math.min(pool.size, pending.length);
  return { bytes, seconds: ((bytes / bytesPerForm) * MULTIPLICATIONS_PER_FORM * multiplication) / workers };
}

/**
 * Return the bundles that this browser has not verified yet, and hand over the saved summaries of the others.
 *
 * A summary is saved under the election id and the digests of its ballots, which the signed log gives. So it is found again
 * after other entries have been appended, under another file name, and is never found for other ballots.
 *
 * @param {VerifiedRecord} record
 * @param {import("./index.js").Memory} memory
 * @param {(summary: BundleSummary, name: string) => void} onSaved
 */
async function pendingBundles({ files, log, election }, memory, onSaved) {
  /** @type {Bundle[]} */
  const pending = [];
  for (const bundle of log.bundles()) {
    const key = await workKey("ballots", [hex(election.id), bundle.digests.filter(Boolean).join()]);
    const saved = await recall(memory, key);
    if (saved) onSaved(saved, bundle.name);
    else pending.push({ ...bundle, key, size: files.size(bundle.name, "BRD-12") });
  }
  return pending;
}

/** @param {{ size: number }[]} bundles */
const sizeOf = (bundles) => total(bundles.map((bundle) => bundle.size));

/** @template {{ size: number }} T @param {T[]} bundles @param {number} workers */
export function inBatches(bundles, workers) {
  const most = Math.min(BATCH_BYTES, HELD_BYTES / (workers + 1), sizeOf(bundles) / (BATCHES_PER_WORKER * workers));
  /** @type {T[][]} */
  const batches = [];
  let size = Infinity;
  for (const bundle of bundles) {
    if (size + bundle.size / 2 > most) {
      batches.push([]);
      size = 0;
    }
    batches[batches.length - 1].push(bundle);
    size += bundle.size;
  }
  return batches;
}

/** Adds up the summaries of bundles, in any order, and finds copies across all of them. */
class Totals {
  #square;
  /** @type {Set<string>} */
  squares = new Set();

  /** @param {import("./manifest.js").Manifest} manifest @param {bigint} square n². */
  constructor(manifest, square) {
    this.#square = square;
    /** @type {Map<string, UnitTotal>} */
    this.units = new Map(manifest.roll.map(({ unit }) => [unit, { ballots: 0, weight: 0, byWeight: new Map(), products: [] }]));
  }

  /** @param {BundleSummary} summary @param {string} name Of its bundle. */
  add({ squares, units }, name) {
    for (const square of squares) {
      ensure(!this.squares.has(square), "BAL-4", name);
      this.squares.add(square);
    }
    for (const { unit, weights, products } of units) {
      const sum = /** @type {UnitTotal} */ (this.units.get(unit));
      sum.ballots += weights.length;
      sum.weight += total(weights);
      for (const weight of weights) sum.byWeight.set(weight, (sum.byWeight.get(weight) ?? 0) + 1);
      sum.products = products.map((product, k) => ((sum.products[k] ?? 1n) * BigInt(`0x${product}`)) % this.#square);
    }
  }
}
