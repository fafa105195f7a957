// SPDX-License-Identifier: Apache-2.0
// The two long computations of the trustee's page, in workers on all cores, while a timer watches the page's thread.

import { candidateBatch } from "./key-candidates.js";
import { verifyMarks } from "../trustee/verify/acts.js";
import { estimateBallots, verifyBallots } from "../trustee/verify/ballots.js";
import { ServerFiles } from "../trustee/verify/files.js";
import { readRecord } from "../trustee/verify/record.js";
import { computeSums } from "../trustee/verify/sums.js";
import { sha256 } from "../src/hashes.js";
import { WorkerPool } from "../trustee/workers.js";

const TICK_MILLISECONDS = 10;

/** Run a computation on new workers. Return its result, its seconds, and the longest delay of a timer. */
async function watch(compute) {
  const pool = new WorkerPool(() => new Worker("../trustee/worker.js", { type: "module" }));
  const start = performance.now();
  let [last, stall] = [start, 0];
  const tick = () => {
    stall = Math.max(stall, performance.now() - last - TICK_MILLISECONDS);
    last = performance.now();
  };
  const timer = setInterval(tick, TICK_MILLISECONDS);
  const result = await compute(pool);
  tick();
  clearInterval(timer);
  pool.close();
  return { ...result, seconds: (last - start) / 1000, stall: stall / 1000, workers: pool.size };
}

async function contextOf(pool) {
  const read = async (name) => new Uint8Array(await (await fetch(`/files/${name}`)).arrayBuffer());
  const source = { list: async () => (await fetch("/files")).json(), read };
  const saved = new Map();
  const memory = { get: async (key) => saved.get(key), set: async (key, value) => saved.set(key, value) };
  return { source, memory, storageKey: crypto.getRandomValues(new Uint8Array(32)), pool, keys: await sha256(await read("record/keys.json")) };
}

export const candidates = (parameters) => watch(async (pool) => ({ result: await candidateBatch(pool, parameters) }));

/** Everything that `verifyClosing` does, apart from the checks of the key, which were made before the vote. */
export const ballots = () =>
  watch(async (pool) => {
    let updates = 0;
    const context = { ...(await contextOf(pool)), onProgress: ({ step }) => (updates += Number(step === "ballots")) };
    const record = await readRecord(await ServerFiles.list(context), context);
    const { seconds: estimate } = await estimateBallots(record, context);
    const totals = await verifyBallots(record, context);
    verifyMarks(record, record.closing, totals);
    const [sum] = await computeSums(record, totals, context);
    return { result: sum.ciphertext.toString(16), updates, estimate };
  });
