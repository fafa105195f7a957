// SPDX-License-Identifier: Apache-2.0
// Builds checker.html, in which `evote checker` replaces @SETTINGS@ and @LOG@.
// Usage: npm run checker [-- OUTPUT]

import { buildPage } from "../build-page.js";

buildPage("checker", {
  entry: "checker/main.js",
  french: "checker/french.js",
  styles: ["trustee/page/style.css", "checker/style.css"],
  template: "checker/template.html",
  directives: ["trusted-types 'none'", "connect-src @LOG@"],
  output: "../../src/evote/cli/checker.html",
});
