// SPDX-License-Identifier: Apache-2.0
// A pool of Web Workers, which keeps long computations off the page's thread and spreads them over all cores (RMT-2).

import { Refused } from "../src/errors.js";
import { TASKS as KEY_TASKS } from "./keys/tasks.js";
import { TASKS as VERIFY_TASKS } from "./verify/tasks.js";

/**
 * @typedef {Pick<Worker, "postMessage" | "terminate" | "onmessage" | "onmessageerror" | "onerror">} TaskWorker
 * @typedef {{task: string, args: unknown[]}} TaskRequest
 * @typedef {{result: any} | {refused: {check: string, message: string}} | {failed: string}} TaskReply
 * @typedef {{request: TaskRequest, settle: (reply: TaskReply) => void, worker?: TaskWorker}} Job
 */

/** A computation could not be done on this device, for instance for lack of memory. This is never a verdict on data. */
export class WorkerFailure extends Error {
  /** @override */
  name = "WorkerFailure";
  code = "device";
}

/**
 * Run one task on this thread, and return its outcome in a form that can be sent to another.
 *
 * A task is a function in `keys/tasks.js` or `verify/tasks.js`. Its arguments and result must survive `structuredClone`.
 *
 * @param {TaskRequest} request
 * @returns {Promise<TaskReply>}
 */
export async function runTask({ task, args }) {
  /** @type {Record<string, (...args: any[]) => unknown>} */
  const tasks = { ...KEY_TASKS, ...VERIFY_TASKS };
  try {
    return { result: await tasks[task](...args) };
  } catch (error) {
    if (error instanceof Refused) return { refused: { ...error, message: error.message } };
    return { failed: `${task}: ${error}` };
  }
}

/** Runs tasks in workers, which start when they are first needed. */
export class WorkerPool {
  #makeWorker;
  /** @type {TaskWorker[]} */
  #idle = [];
  /** @type {Set<Job>} */
  #waiting = new Set();
  /** @type {Set<Job>} */
  #running = new Set();

  /**
   * @param {() => TaskWorker} [makeWorker] Starts `worker.js`. Without it, tasks run on the calling thread.
   * @param {number} [size] The most workers; by default, one for each core.
   */
  constructor(makeWorker, size = makeWorker ? (globalThis.navigator?.hardwareConcurrency ?? 2) : 1) {
    this.#makeWorker = makeWorker ?? inlineWorker;
    this.size = Math.max(1, size);
  }

  /**
   * Call a task, and return its result.
   *
   * @param {string} task Its name.
   * @param {unknown[]} args Its arguments.
   * @param {{signal?: AbortSignal}} [options] The signal stops the task, and the call throws the signal's reason.
   * @returns {Promise<any>}
   * @throws {Refused} As the task threw it, with its own properties (`check`, `code`…) but not its subclass.
   * @throws {WorkerFailure} For any other error.
   */
  async run(task, args, { signal } = {}) {
    const [result] = await this.map(task, [args], { signal });
    return result;
  }

  /**
   * Call a task once for each list of arguments, in parallel, and return the results in order. The first error stops the rest.
   *
   * @param {string} task
   * @param {unknown[][]} calls
   * @param {{signal?: AbortSignal, onProgress?: (done: number, total: number) => void}} [options]
   * @returns {Promise<any[]>}
   */
  async map(task, calls, { signal, onProgress } = {}) {
    signal?.throwIfAborted();
    /** @type {Job[]} */
    const jobs = [];
    let abort = () => {};
    try {
      return await new Promise((resolve, reject) => {
        abort = () => reject(signal?.reason);
        signal?.addEventListener("abort", abort);
        let done = 0;
        const results = calls.map(async (args) => {
          /** @type {TaskReply} */
          const reply = await new Promise((settle) => jobs.push({ request: { task, args }, settle }));
          if ("failed" in reply) throw new WorkerFailure(reply.failed);
          if ("refused" in reply) throw Object.assign(new Refused("", ""), reply.refused);
          onProgress?.(++done, calls.length);
          return reply.result;
        });
        Promise.all(results).then(resolve, reject);
        for (const job of jobs) this.#waiting.add(job);
        this.#dispatch();
      });
    } finally {
      signal?.removeEventListener("abort", abort);
      for (const job of jobs) this.#drop(job);
      this.#dispatch();
    }
  }

  /** Stop all workers, which frees their memory. Pending calls fail; later ones start new workers. */
  close() {
    for (const job of [...this.#waiting, ...this.#running]) this.#fail(job, "The workers were stopped.");
    for (const worker of this.#idle.splice(0)) worker.terminate();
  }

  #dispatch() {
    for (const job of this.#waiting) {
      if (this.#running.size >= this.size) return;
      this.#waiting.delete(job);
      this.#running.add(job);
      try {
        this.#start(job, this.#idle.pop() ?? this.#makeWorker());
      } catch (error) {
        this.#fail(job, `${job.request.task}: ${error}`);
      }
    }
  }

  /** @param {Job} job @param {TaskWorker} worker */
  #start(job, worker) {
    job.worker = worker;
    worker.onmessage = ({ data }) => {
      if (!this.#running.delete(job)) return; // a reply can still arrive from a worker that was stopped
      this.#idle.push(worker);
      job.settle(data);
      this.#dispatch();
    };
    worker.onerror = worker.onmessageerror = () => {
      this.#fail(job, `${job.request.task}: the worker stopped.`);
      this.#dispatch();
    };
    worker.postMessage(job.request);
  }

  /** @param {Job} job @param {string} reason */
  #fail(job, reason) {
    this.#drop(job);
    job.settle({ failed: reason });
  }

  /** Forget an unfinished job. Only terminating its worker interrupts it. @param {Job} job */
  #drop(job) {
    this.#waiting.delete(job);
    if (this.#running.delete(job)) job.worker?.terminate();
  }
}

/** Stand in for a worker on the calling thread. Values are cloned, so that tasks behave as in a real one. */
function inlineWorker() {
  /** @type {any} */
  const worker = {
    terminate() {},
    /** @param {TaskRequest} request */
    postMessage(request) {
      const copy = structuredClone(request);
      Promise.resolve(copy)
        .then(runTask)
        .then((reply) => worker.onmessage({ data: structuredClone(reply) }))
        .catch(() => worker.onerror());
    },
  };
  return /** @type {TaskWorker} */ (worker);
}
