// SPDX-License-Identifier: Apache-2.0
// The pool of workers: order, parallelism, the three kinds of outcome, and cancellation.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Refused } from "../../src/errors.js";
import { WorkerFailure, WorkerPool } from "../../trustee/workers.js";

/** A pool whose workers answer only when the test tells them to. */
function manualPool(size) {
  const workers = [];
  const make = () => {
    const worker = { requests: [], postMessage: (request) => worker.requests.push(request), terminate: () => (worker.stopped = true) };
    worker.answer = (data) => worker.onmessage({ data });
    workers.push(worker);
    return worker;
  };
  return { pool: new WorkerPool(make, size), workers };
}

test("calls use every worker, no more, and return in order", async () => {
  const { pool, workers } = manualPool(2);
  const progress = [];
  const results = pool.map("task", [["a"], ["b"], ["c"]], { onProgress: (...counts) => progress.push(counts) });
  workers[1].answer({ result: "B" });
  workers[1].answer({ result: "C" });
  workers[0].answer({ result: "A" });
  assert.deepEqual(await results, ["A", "B", "C"]);
  assert.deepEqual(workers.map(({ requests }) => requests.flatMap(({ args }) => args)), [["a"], ["b", "c"]]);
  assert.deepEqual(progress, [[1, 3], [2, 3], [3, 3]]);
  assert.deepEqual(await pool.map("task", []), []);
});

test("a refusal keeps its rule and code, and any other error is no verdict", async () => {
  const pool = new WorkerPool();
  assert.equal(await pool.run("power", [2n, 10n, 1001n]), 23n);
  const quorum = { name: "1.1", coefficients: new Map([[0, 1n]]) };
  const refused = await pool.run("verifyQuorums", [77n, 1n, [quorum], 2n, [3n]]).catch((error) => error);
  assert.ok(refused instanceof Refused);
  assert.deepEqual([refused.check, refused.code, refused.subject], ["DRL-5", "invalid", "1.1"]);
  await assert.rejects(pool.run("power", [2n, 10n, 0n]), WorkerFailure);
  await assert.rejects(pool.run("unknown", []), WorkerFailure);
  await assert.rejects(pool.run("power", [() => {}]), WorkerFailure);
  assert.equal(await pool.run("power", [2n, 3n, 7n]), 1n);
});

test("a worker that crashes or cannot start fails its call, and is replaced", async () => {
  const { pool, workers } = manualPool(1);
  const [first, second] = [pool.run("task", []), pool.run("task", [])];
  workers[0].onerror();
  await assert.rejects(first, { code: "device" });
  workers[1].answer({ result: 2 });
  assert.equal(await second, 2);
  const broken = new WorkerPool(() => assert.fail("no workers here"), 2);
  await assert.rejects(broken.map("task", [[], [], []]), WorkerFailure);
});

test("a signal stops its own calls only, and a late answer is ignored", async () => {
  const { pool, workers } = manualPool(1);
  const controller = new AbortController();
  const [cancelled, other] = [pool.map("task", [[1], [2]], controller), pool.run("task", [3])];
  controller.abort("enough");
  await assert.rejects(cancelled, (reason) => reason === "enough");
  assert.ok(workers[0].stopped);
  workers[0].answer({ result: "late" });
  assert.deepEqual(workers[1].requests, [{ task: "task", args: [3] }]);
  workers[1].answer({ result: "three" });
  assert.equal(await other, "three");
  await assert.rejects(pool.run("task", [], controller), (reason) => reason === "enough");
});

test("closing fails what is pending, and stops every worker", async () => {
  const { pool, workers } = manualPool(2);
  const [done, pending] = [pool.run("task", []), pool.run("task", [])];
  workers[0].answer({ result: 1 });
  await done;
  pool.close();
  await assert.rejects(pending, WorkerFailure);
  assert.deepEqual(workers.map(({ stopped }) => stopped), [true, true]);
});
