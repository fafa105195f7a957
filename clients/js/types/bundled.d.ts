export * from "./index.js";
/** A `Client` that runs in a Web Worker, or on the main thread if the bundle has no worker. */
export class BackgroundClient extends WorkerClient {
}
import { BackgroundClient as WorkerClient } from "./background.js";
