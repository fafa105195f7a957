// SPDX-License-Identifier: Apache-2.0
// What the page says while there is nothing to do: where the election stands, and who is awaited.

import { notice, working } from "./dom.js";
import { NOT_DUE } from "./problems.js";
import { report, show, shown } from "./screen.js";
import { serverWords } from "./server_words.js";
import { listed, moment, sentences, t } from "./words.js";

/** @typedef {import("../api.js").State} State */

/** Screens that lead to a visit. They are replaced even if there is nothing to do. */
const BEFORE_A_VISIT = ["", "link", "other-tab", "connecting"];

/** @type {Record<import("../api.js").Stage, import("./words.js").Phrase>} */
const STAGES = {
  preparation: t("The organiser has not yet opened the key meeting. This page goes on by itself when that happens; you can also come back later with the same link."),
  key: t("The key is being made."),
  drill: t("Every key share is being tested."),
  ready: t("The key is ready. The organiser has yet to submit the election for sealing. Wait here, or come back later."),
  seal: t("The seal awaits signatures."),
  opening: t("The opening awaits signatures."),
  scheduled: t("The opening is signed, and the vote opens by itself at its hour."),
  voting: t("The vote is under way."),
  closing: t("The closing awaits signatures."),
  paper: t("The closing and the paper count await signatures."),
  decryption: t("The totals are being decrypted."),
  tie: t("There is a tie. The organiser must hold a drawing of lots before the minutes can be signed."),
  minutes: t("The minutes await signatures."),
  ended: t("The minutes are adopted, and the election has ended."),
  cancelled: NOT_DUE.cancelled,
};

/** Say all that a trustee needs to use their share again, on any computer. @param {State} state */
export function whatToKeep({ stores_shares: onServer, isOwnCopy }) {
  return sentences(
    onServer ? t("Keep your link and your activation code.") : t("Keep your link, your activation code and your share file."),
    isOwnCopy && t("Keep this saved copy of the page too."),
  );
}

/** @param {State} state */
function describeStage({ stage, hold, vote, paper, sealed }) {
  if (paper === "awaited") return t("The paper count has yet to be entered. Come back then, with the signed sheets.");
  if (paper === "proposed" && stage !== "paper") return NOT_DUE.correction;
  if (!vote) return STAGES[stage];
  const hours = { ends: moment(vote.grace_ends) };
  if (stage === "voting" && vote.finishing) {
    if (sealed?.paper) return t("The online vote has closed, but voters who were connected may finish until {ends}. The sheets for the paper vote can be printed then at the latest.", hours);
    return t("The vote has closed, but voters who were connected may finish until {ends}. The count can begin then at the latest. This page goes on by itself.", hours);
  }
  return sentences(
    stage === "scheduled" && hold ? t("The opening is signed.")
    : stage === "voting" && vote.suspended ? t("Voting is suspended in at least one contest.")
    : STAGES[stage],
    t("You can close this page."),
    sealed?.paper
      ? t("One of you comes back on {ends}, to print the sheets for the paper vote.", hours)
      : t("Come back for the count on {ends}.", hours),
  ); // prettier-ignore
}

/** Say where the election stands, inside the screen that is shown. @param {State} state */
export function reportWaiting(state) {
  const { stage, awaited, trustees, you, signers = [] } = state;
  if (state.abandoned && state.destruction_requested) return report(notice("plain", t("The organiser has declared this vote abandoned, and is closing its file.")));
  // A chair who has signed is still listed as awaited, since they may end the count.
  const hasSigned = (/** @type {string} */ id) => stage === "minutes" && signers.includes(id);
  const names = trustees.filter(({ id }) => id !== you.id && awaited.includes(id) && !hasSigned(id)).map(({ name }) => name);
  const waiting = state.namesUnchecked ? t("Waiting for the others…") : t("Waiting for {names}…", { names: listed(names) });
  const mayLeave = state.paper === "awaited" || stage === "ready" || stage === "scheduled" || stage === "voting";
  // The status now says what to keep and when to return, and follows any change of hours.
  if (mayLeave) document.getElementById("until-the-count")?.remove();
  const text = sentences(describeStage(state), mayLeave && you.role === "trustee" && whatToKeep(state), names.length > 0 && waiting);
  const settled = state.paper === "awaited" || stage === "scheduled" || stage === "voting" || stage === "ended" || stage === "cancelled";
  report(settled ? notice("plain", text) : working(text), state.namesUnchecked && names.length > 0 && serverWords(names.join(", ")));
}

/** Like `reportWaiting`, on a screen of its own if the visit has no current one. @param {State} state */
export function showStatus(state) {
  // A proposed seal may have been withdrawn, and would go on calling the valid election id void.
  const isWithdrawn = shown() === "seal" && state.stage !== "seal" && state.stage !== "opening";
  const outdated = isWithdrawn || (state.stage === "cancelled" && !["status", "cancel", "unlock", "destroy"].includes(shown()));
  if (outdated || BEFORE_A_VISIT.includes(shown())) show("status", t("Where the election stands"));
  reportWaiting(state);
}
