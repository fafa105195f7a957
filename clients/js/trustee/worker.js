// SPDX-License-Identifier: Apache-2.0
// The entry point of each worker of a `WorkerPool`.

import { runTask } from "./workers.js";

self.onmessage = async ({ data }) => {
  const reply = await runTask(data);
  try {
    self.postMessage(reply);
  } catch (error) {
    self.postMessage({ failed: `${data.task}: ${error}` }); // without a reply, the pool would wait for ever
  }
};
