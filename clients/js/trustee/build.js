// SPDX-License-Identifier: Apache-2.0
// Builds trustee.html: one unminified file, the same bytes on every machine (RMT-13).
// Usage: npm run trustee [-- OUTPUT]

import { buildPage } from "../build-page.js";

buildPage("trustee", {
  entry: "trustee/page/main.js",
  french: "trustee/page/french.js",
  styles: ["trustee/page/style.css", "trustee/page/sheets.css"],
  template: "trustee/page/template.html",
  directives: [
    // A worker runs the page's own script, from a blob. Trusted types refuse any other address, and any markup from a string.
    "worker-src blob:",
    "trusted-types worker",
    // A saved copy must reach whichever server the pasted link names.
    "connect-src https: http://localhost:* http://*.localhost:* http://127.0.0.1:*",
  ],
  output: "../../src/evote/web/trustee.html",
});
