// SPDX-License-Identifier: Apache-2.0
// The package's entry point: `index.js`, plus a fallback for bundlers that do not emit workers, such as esbuild.

import { BackgroundClient as WorkerClient } from "./background.js";

export * from "./index.js";

/** A `Client` that runs in a Web Worker, or on the main thread if the bundle has no worker. */
export class BackgroundClient extends WorkerClient {
  /** @protected @override */
  async fallback() {
    console.warn(
      "@evote/client: the worker did not start, so encryption will block the page. " +
        'Bundle "@evote/client/worker" as a second entry point and pass it as the `worker` option. ' +
        "It must come from the page's own origin.",
    );
    return (await import("./dispatch.js")).dispatcher;
  }
}
