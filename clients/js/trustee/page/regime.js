// SPDX-License-Identifier: Apache-2.0
// What this page needs of the table of regimes (MAN-21): their names, and whether shares are kept after the count.

import { questionsOf } from "../../src/questions.js";
import { t } from "./words.js";

/** @typedef {import("../../src/kinds.js").Manifest} Manifest */

export const REGIMES = {
  "own-rules": { name: t("The organisation's own rules"), keepsShares: false },
  "fr-works-council": { name: t("The rules of French works council elections"), keepsShares: true },
  "fr-civil-service": { name: t("The rules of French civil service elections"), keepsShares: false },
};

/** An election that declares no regime is taken for a works council if it has strike-outs. @param {Manifest} manifest */
export const keepsShares = ({ regime, contests }) =>
  regime ? REGIMES[regime].keepsShares : contests.some((contest) => questionsOf(contest).some((question) => question.strike));
