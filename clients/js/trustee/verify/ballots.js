// SPDX-License-Identifier: Apache-2.0
// Streaming the log's ballots through the workers, with bounded memory and saved progress (RMT-12, BAL-4, REC-7).

import { hex } from "../../src/bytes.js";
import { MAX_BALLOT_BYTES } from "./batch.js";
import { mapBounded } from "./files.js";
import { total } from "./kinds.js";
import { splitBundle } from "./log.js";
import { checking, ensure } from "./outcomes.js";
import { saveWork, savedWork, workKey } from "./saved-work.js";

/** @typedef {import("./batch.js").BundleSummary} BundleSummary */
/** @typedef {import("./index.js").Context} Context */
/** @typedef {import("./record.js").VerifiedRecord} VerifiedRecord */
/** @typedef {{ name: string, first: number, digests: string[], size: number, key: string }} Bundle */
/** @typedef {Pick<Bundle, "name" | "first" | "digests"> & { bytes: Uint8Array }} Downloaded A bundle, or a run of its entries. */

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
/** So many batches keep the progress moving, unless they would be so small that each ballot costs much more. */
const [STEPS, SMALL_BATCH_BYTES] = [16, 1 << 20];
/** About how many multiplications modulo n² a batch costs for each form, with parsing. `benchmarks.trustee` shows the fit. */
const MULTIPLICATIONS_PER_FORM = 24;

/**
 * Verify every ballot of the log, and return the total of each unit.
 *
 * @param {VerifiedRecord} record
 * @param {Context} context
 * @returns {Promise<Map<string, UnitTotal>>}
 */
export async function verifyBallots(record, context) {
  const [{ files, log, manifest, election: { id, key } }, { pool, signal, onProgress }] = [record, context]; // prettier-ignore
  const totals = new Totals(manifest, key.square);
  const ballots = log.ofKind("ballot").length;
  const report = () => onProgress?.({ step: "ballots", done: totals.squares.size, total: ballots });
  const pending = await pendingBundles(record, context, (summary, name) => totals.add(summary, name));
  report();
  const election = { id, manifest, key: { n: key.n, h: key.h, base: key.base, bits: key.bits } };
  /** @param {Downloaded[]} batch */
  const verifyBatch = async (batch) => {
    /** @type {BundleSummary[]} */
    const summaries = await checking(batch[0].name, () => pool.run("verifyBundles", [election, batch], { signal }));
    summaries.forEach((summary, i) => totals.add(summary, batch[i].name));
    report();
    return summaries;
  };

  const batchBytes = batchBytesFor(sizeOf(pending), pool.size);
  const downloads = inDownloads(pending, batchBytes);
  const largest = downloads.reduce((most, download) => Math.max(most, sizeOf(download)), 1);
  // One more than there are workers, so that the next is downloaded while they compute.
  const atOnce = Math.max(1, Math.min(pool.size + 1, Math.floor(HELD_BYTES / largest)));
  await mapBounded(downloads, atOnce, async (download) => {
    /** @type {(Bundle & Downloaded)[]} */
    const bundles = [];
    for (const bundle of download)
      bundles.push({ ...bundle, bytes: await files.bytes(bundle.name, bundle.digests.length * (4 + MAX_BALLOT_BYTES), "BRD-12") });
    const parts = Math.round(bundles[0].size / batchBytes);
    const batches = bundles.length === 1 && parts > 1 ? inParts(bundles[0], parts).map((part) => [part]) : [bundles];
    const verified = await mapBounded(batches, pool.size, verifyBatch);
    for (const [i, bundle] of bundles.entries()) {
      const own = verified.map((summaries) => summaries[i]);
      await saveWork(context, bundle.key, { squares: own.flatMap(({ squares }) => squares), units: own.flatMap(({ units }) => units) });
    }
  });
  return totals.units;
}

/**
 * Estimate the download and the computation that `verifyBallots` still needs on this device.
 *
 * @param {VerifiedRecord} record
 * @param {Context} context
 */
export async function estimateBallots(record, context) {
  const { pool, signal } = context;
  const pending = await pendingBundles(record, context, () => {});
  const bytes = sizeOf(pending);
  if (bytes === 0) return { bytes, seconds: 0 };
  const { key } = record.election;
  const bytesPerForm = ((key.ciphertextBytes + 32 + key.responseBits / 8) * 4) / 3; // a, e and z, in base64url
  const multiplication = await pool.run("timeMultiplication", [key.base, key.n], { signal });
  return { bytes, seconds: ((bytes / bytesPerForm) * MULTIPLICATIONS_PER_FORM * multiplication) / pool.size };
}

/**
 * Return the bundles that this browser has not verified yet, and hand over the saved summaries of the others.
 *
 * A summary is saved under the election id and the digests of its ballots, which the signed log gives. So it is found again
 * after other entries have been appended, under another file name, and is never found for other ballots.
 *
 * @param {VerifiedRecord} record
 * @param {Context} context
 * @param {(summary: BundleSummary, name: string) => void} onSaved
 */
async function pendingBundles({ files, log, election }, context, onSaved) {
  /** @type {Bundle[]} */
  const pending = [];
  for (const bundle of log.bundles()) {
    const key = await workKey("ballots", [hex(election.id), bundle.digests.filter(Boolean).join()]);
    const saved = await savedWork(context, key);
    if (saved) onSaved(saved, bundle.name);
    else pending.push({ ...bundle, key, size: files.size(bundle.name, "BRD-12") });
  }
  return pending;
}

/** @param {{ size: number }[]} bundles */
const sizeOf = (bundles) => total(bundles.map((bundle) => bundle.size));

/** Return the size of batches that give every worker the same share. @param {number} bytes Of all ballots. @param {number} workers */
export function batchBytesFor(bytes, workers) {
  const largest = Math.min(BATCH_BYTES, HELD_BYTES / (workers + 1));
  const batches = Math.max(1, bytes / largest, Math.min(STEPS, bytes / SMALL_BATCH_BYTES));
  return bytes / (workers * Math.ceil(batches / workers));
}

/**
 * Group bundles that are smaller than a batch. A larger one stays alone.
 *
 * @template {{ size: number }} T
 * @param {T[]} bundles
 * @param {number} batchBytes
 */
export function inDownloads(bundles, batchBytes) {
  /** @type {T[][]} */
  const downloads = [];
  let size = Infinity;
  for (const bundle of bundles) {
    if (size + bundle.size / 2 > batchBytes) {
      downloads.push([]);
      size = 0;
    }
    downloads[downloads.length - 1].push(bundle);
    size += bundle.size;
  }
  return downloads;
}

/** Cut a bundle into at most so many, which together have each of its entries once. @param {Downloaded} bundle @param {number} count */
function inParts({ name, first, digests, bytes }, count) {
  const items = splitBundle(bytes, 4, digests.length, "BRD-12", name);
  const places = digests.flatMap((digest, place) => (digest ? [place] : []));
  const parts = Math.max(1, Math.min(count, places.length));
  const starts = Array.from({ length: parts }, (_, k) => (k ? places[Math.floor((k * places.length) / parts)] : 0));
  const offsetOf = (/** @type {number} */ place) => (place < items.length ? items[place].byteOffset - bytes.byteOffset - 4 : bytes.length);
  return starts.map((start, k) => {
    const end = starts[k + 1] ?? digests.length;
    // A copy, since a view would send the whole bundle to each worker.
    return { name, first: first + start, digests: digests.slice(start, end), bytes: bytes.slice(offsetOf(start), offsetOf(end)) };
  });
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
