// SPDX-License-Identifier: Apache-2.0
// Shows how far a verification has come.

import { busy } from "./screen.js";
import { t } from "./words.js";

/** The text stays the same within a step, so that a screen reader says it once. @param {string} step @param {number} total */
function describeStep(step, total) {
  if (step === "key") return t("Checking the key…");
  if (step === "ballots") return t("Checking every ballot ({total})…", { total });
  if (step === "signatures") return t("Checking every signature ({total})…", { total });
  if (step === "count") return t("Checking the count…");
  if (step === "files") return t("Checking every file ({total})…", { total });
  return t("Checking the public log…");
}

/** @param {import("../verify/index.js").Progress} progress */
export const showProgress = ({ step, done, total }) => busy(describeStep(step, total), total > 1 ? done / total : undefined);
