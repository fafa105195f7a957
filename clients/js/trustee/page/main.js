// SPDX-License-Identifier: Apache-2.0
// Entry point of trustee.html. The same script runs in the page and in its workers.

import "../worker.js";
import french from "./french.js";
import { start } from "./start.js";
import { setFrench } from "./words.js";

if (typeof document !== "undefined") {
  self.onmessage = null; // the worker's handler must not answer other windows
  setFrench(french);
  start(/** @type {HTMLScriptElement} */ (document.currentScript).text);
}
