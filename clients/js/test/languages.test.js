// SPDX-License-Identifier: Apache-2.0
// The client's sentences in further languages.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { explainError, explainVerdict } from "../src/messages.js";

const german = JSON.parse(readFileSync(new URL("../locales/de.json", import.meta.url), "utf8"));

test("a catalogue translates errors and verdicts, and English fills its gaps", () => {
  assert.match(explainError(new Error("x"), "cast", german), /^Ein Fehler ist aufgetreten\..* Ihre Stimme ist noch nicht bestätigt/);
  assert.match(explainVerdict({ presence: "missing" }, german), /^Ihr Stimmzettel fehlt in der Urne/);
  assert.equal(explainVerdict({ presence: "missing" }, {}), explainVerdict({ presence: "missing" }, "de"));
});
