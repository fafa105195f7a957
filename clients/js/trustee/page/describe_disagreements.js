// SPDX-License-Identifier: Apache-2.0
// Both outcomes of each question on which the minutes and the page disagree (RMT-9).

import { questionsOf } from "../../src/questions.js";
import { isSame } from "../verify/kinds.js";
import { contestName, describeOutcome } from "./describe_election.js";
import { element, h2, h3, notice, p, small } from "./dom.js";
import { listed, t } from "./words.js";

/** @typedef {import("../../src/kinds.js").Manifest} Manifest */
/** @typedef {import("../verify/seats/index.js").Disagreement} Disagreement */

/** @param {Manifest} manifest @param {Disagreement[]} disagreements */
export const describeDisagreements = (manifest, disagreements) =>
  element(
    "div",
    { id: "disagreements", class: "paper flow" },
    h2(t("This page finds another outcome than the minutes")),
    notice("bad", t("Tell the other trustees, and have somebody independent of the operator run “evote verify” on the record. If you sign, your announcement to the voters will carry a reservation.")),
    ...disagreements.map((disagreement) => describeBoth(manifest, disagreement)),
  );

/** @param {Manifest} manifest @param {Disagreement} disagreement */
function describeBoth(manifest, { check, stated, derived, undrawn, ...ids }) {
  const [contest] = manifest.contests.filter(({ id }) => id === ids.contest);
  const [question] = questionsOf(contest).filter(({ id }) => id === ids.question);
  const tied = question.options.filter(({ id }) => undrawn.includes(id)).map(({ name }) => name);
  const caption = t("According to this page");
  const differing = Object.entries(derived).filter(([field, value]) => field in stated && !isSame(value, stated[field])).map(([field]) => field); // prettier-ignore
  return [
    h3(contestName(manifest, contest.id)),
    question.title !== contest.title && p(question.title),
    describeOutcome(contest, question, stated),
    tied.length > 0
      ? notice("plain", small(caption), p(t("Tied: {names}. Lots must be drawn between exactly these, and the minutes have no such drawing.", { names: listed(tied) })))
      : describeOutcome(contest, question, derived, caption),
    check === "SEA-8" && p(t("The minutes have a drawing of lots that no tie needs.")),
    small(t("For an expert: rule {rule} {subject}", { rule: check, subject: differing.join(", ") })),
  ];
}
