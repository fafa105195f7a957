// SPDX-License-Identifier: Apache-2.0
// What a new seal changes (RMT-15). The two descriptions are compared, so whatever the page describes is covered.

import { questionsOf } from "../../src/questions.js";
import { isSame } from "../verify/kinds.js";
import { contestName, describeContest, describeQuestion, describeSettings, rulesOf } from "./describe_election.js";
import { bullets, element, facts, flow, h2, h3, p, small } from "./dom.js";
import { isolated, t } from "./words.js";

/** @typedef {import("../../src/kinds.js").Manifest} Manifest */
/** @typedef {import("./words.js").Phrase} Phrase */
/** @typedef {Pick<import("../verify/index.js").ElectionFacts, "seal" | "manifest">} Sealed */

/** Take a description apart into its statements. @param {Element} node @returns {Element[]} */
function statementsOf(node) {
  if (node.matches("summary")) return [];
  if (node.matches(".flow, dl, ol")) return [...node.children].flatMap(statementsOf);
  if (!node.matches("dl > div")) return [element("div", {}, [...node.childNodes])];
  const [label, value] = [...node.children].map((part) => [...part.childNodes]);
  return [element("div", {}, small(label), value)];
}

/** @param {Manifest} manifest */
function partsOf(manifest) {
  /** @type {Map<string, { title: Phrase, statements: Element[] }>} */
  const parts = new Map([["", { title: t("Whole election"), statements: statementsOf(describeSettings(manifest)) }]]);
  for (const contest of manifest.contests) {
    const name = contestName(manifest, contest.id);
    parts.set(contest.id, { title: name, statements: statementsOf(flow(describeContest(manifest, contest))) });
    for (const question of questionsOf(contest)) {
      const statements = statementsOf(flow(describeQuestion(manifest, contest, question, rulesOf(manifest, contest, question))));
      parts.set(`${contest.id}.${question.id}`, { title: question.title === contest.title ? name : `${isolated(name)} – ${isolated(question.title)}`, statements });
    }
  }
  return parts;
}

/** Split statements into those that the other side lacks, and the texts of the rest. @param {Element[]} own @param {Element[]} other */
function compare(own, other) {
  const left = other.map((node) => node.textContent);
  const only = own.filter(({ textContent }) => !(left.includes(textContent) && left.splice(left.indexOf(textContent), 1)));
  return { only, kept: own.filter((node) => !only.includes(node)).map((node) => node.textContent) };
}

/** @param {Phrase} title @param {Element[]} before @param {Element[]} after */
function describePart(title, before, after) {
  const [was, is] = [compare(before, after), compare(after, before)];
  const changes = [
    was.only.length + is.only.length > 0 &&
      facts(
        was.only.length > 0 && [is.only.length ? t("Before") : t("Removed"), flow(was.only)],
        is.only.length > 0 && [was.only.length ? t("Now") : t("Added"), flow(is.only)],
      ),
    !isSame(was.kept, is.kept) && p(t("The order has changed.")),
  ];
  return changes.some(Boolean) ? [h3(title), ...changes] : [];
}

/** @param {Sealed} sealed */
const questionsIn = ({ manifest }) => manifest.contests.flatMap(questionsOf);

/** What is sealed, and no description shows. @type {[(sealed: Sealed) => unknown, Phrase][]} */
const UNDESCRIBED = [
  [({ seal }) => seal.keys, t("The key is a new one.")],
  [({ manifest }) => manifest.mode, t("One of the two is a test, and the other is not.")],
  [({ manifest }) => manifest.roll.map(({ root }) => root), t("The list of voters was made again, and may name other people.")],
  [(sealed) => questionsIn(sealed).flatMap(({ attachment, options }) => [attachment ?? [], ...options.map(({ professions }) => professions)].flat()), t("The attached files differ.")],
];

/** @param {Sealed} former @param {Sealed} proposed */
export function describeDifferences(former, proposed) {
  const [before, after] = [partsOf(former.manifest), partsOf(proposed.manifest)];
  const described = [...new Map([...before, ...after])].flatMap(([id, { title }]) => describePart(title, before.get(id)?.statements ?? [], after.get(id)?.statements ?? []));
  const orders = [before, after].map((parts) => [...parts.keys()].filter((id) => before.has(id) && after.has(id)));
  if (!isSame(orders[0], orders[1])) described.push(p(t("The questions come in another order.")));
  const others = UNDESCRIBED.filter(([of]) => !isSame(of(former), of(proposed))).map(([, phrase]) => phrase);
  return element(
    "div",
    { class: "paper keep flow", id: "differences" },
    h2(t("What has changed")),
    described.length ? described : p(t("Nothing in the description below.")),
    others.length > 0 && bullets(others),
    small(t("The comparison is with the former id above. If that is not the id that you know, read everything again.")),
  );
}
