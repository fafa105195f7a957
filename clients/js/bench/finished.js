// SPDX-License-Identifier: Apache-2.0
// The page's verification of a downloaded record, in workers on all cores, for `benchmarks.browser_verifier`.

import { openFolder } from "../trustee/archive/index.js";
import { verifyFinished } from "../trustee/verify/index.js";
import { WorkerPool } from "../trustee/workers.js";

/** Return the served record's files, as if the user had chosen their folder. */
export async function download() {
  const names = Object.keys(await (await fetch("/files")).json());
  /** @param {string} name */
  const fileOf = async (name) => Object.assign(await (await fetch(`/files/${name}`)).blob(), { webkitRelativePath: name });
  return Promise.all(names.map(fileOf));
}

/** Verify them, and return how the record ends. @param {Awaited<ReturnType<typeof download>>} files */
export async function verify(files) {
  const pool = new WorkerPool(() => new Worker("../trustee/worker.js", { type: "module" }));
  const { ending } = await verifyFinished(openFolder(files).files, undefined, { pool });
  pool.close();
  return ending;
}
