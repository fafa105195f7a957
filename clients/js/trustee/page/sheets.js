// SPDX-License-Identifier: Apache-2.0
// Lays out the attendance list and the count sheets of a paper vote, from a verified list (PAP-2).

import { hasCandidates } from "../verify/manifest.js";
import { inAlphabeticalOrder, listedName } from "./alphabetical_order.js";
import { contestName, describePaperHours, electionName, row, table } from "./describe_election.js";
import { CLOSING_DIGEST, HOURS, countSheet } from "./describe_paper.js";
import { bullets, element, h2, h3, p, small, strong } from "./dom.js";
import { grouped, t } from "./words.js";

/** @typedef {Awaited<ReturnType<typeof import("../verify/index.js").verifyAttendance>>} Attendance */
/** @typedef {import("../../src/kinds.js").Contest} Contest */
/** @typedef {import("./dom.js").Content} Content */
/** @typedef {import("./words.js").Phrase} Phrase */
/** @typedef {{ voter: string, name: string, lastName: string, lines: Map<string, Attendance["lines"][0]> }} Elector */

/** With more contests, a column would be too narrow to sign in. */
const MAX_COLUMNS = 4;
const BOXES_PER_LINE = 3;

/** @param {Attendance} attendance */
export function layOutSheets(attendance) {
  const contests = attendance.election.manifest.contests.filter(hasCandidates);
  const electors = electorsOf(attendance.lines);
  return element(
    "div",
    { id: "sheets" },
    cover(attendance, contests),
    sharingElectors(contests, electors).map((some) => attendanceList(attendance, some, electors)),
    contests.map((contest) => blankCountSheet(attendance, contest)),
  );
}

/** Return the electors by their ids, sorted by name. @param {Attendance["lines"]} lines */
function electorsOf(lines) {
  /** @type {Map<string, Elector>} */
  const electors = new Map();
  for (const line of lines) {
    const elector = electors.get(line.voter) ?? { voter: line.voter, name: line.name, lastName: line.lastName, lines: new Map() };
    elector.lines.set(line.contest, line);
    electors.set(line.voter, elector);
  }
  return new Map(inAlphabeticalOrder([...electors.values()]).map((elector) => [elector.voter, elector]));
}

/** Group the contests so that each elector is on one part of the list only. @param {Contest[]} contests @param {Map<string, Elector>} electors */
function sharingElectors(contests, electors) {
  const groupOf = new Map(contests.map(({ id }) => [id, id]));
  for (const { lines } of electors.values()) {
    const joined = [...new Set([...lines.keys()].flatMap((id) => groupOf.get(id) ?? []))];
    if (joined.length > 1) for (const [id, group] of groupOf) if (joined.includes(group)) groupOf.set(id, joined[0]);
  }
  return [...new Set(groupOf.values())].map((group) => contests.filter(({ id }) => groupOf.get(id) === group));
}

/** @param {Attendance} attendance @param {Phrase} title */
const heading = ({ election: { manifest }, digest }, title) => [
  small(electionName(manifest), manifest.mode === "TEST" && [" – ", strong(t("Test election. Results are not binding."))]),
  h2(title),
  small(CLOSING_DIGEST, " ", element("code", {}, grouped(digest, 4))),
];

/** @param {Attendance} attendance @param {Contest[]} contests */
function cover(attendance, contests) {
  const { election: { manifest, inForce }, lines, rollCompared } = attendance; // prettier-ignore
  const voting = /** @type {import("../../src/kinds.js").PaperVoting} */ (inForce.paper);
  const [station, post] = [voting.channels.includes("station"), voting.channels.includes("post")];
  const turnout = contests.map(({ id }) => {
    const own = lines.filter(({ contest }) => contest === id);
    const online = own.filter(({ voted }) => voted).length;
    return row(contestName(manifest, id), [own.length, online, own.length - online]);
  });
  const instructions = [
    station ? t("Use one copy only. With several polling stations, divide its pages between them.") : t("Use one copy only."),
    t("Accept no paper ballot where the box says “Voted online”. If the elector denies having voted, record that in the remarks for the minutes."),
    station && t("At the polling station, the elector signs in the box of each contest in which they vote."),
    manifest.proxy_limit !== undefined &&
      t("The holder of a proxy signs on the giver's line. Holders' names come from the server: check each mandate, and the limit of {limit} for each holder.", { limit: manifest.proxy_limit }),
    post && t("Where the rules require the elector's signature on the outer envelope, set aside unopened any postal envelope that lacks it."),
    post &&
      t("Take the postal envelopes last, once voting has ended. If the elector's box is free, tick “By post”, initial it, and put the inner envelope into the ballot box. Otherwise set the envelope aside unopened, and write the reason on it."),
    t("Mix each contest's envelopes before opening any, then fill in its count sheet."),
    t("Annex the blank and void ballots, and the empty envelopes, to the minutes."),
  ];
  return element(
    "section",
    { class: "flow" },
    element("div", {}, heading(attendance, t("Attendance list and count sheets"))),
    p(strong(t("Confidential: this list shows who voted. It is not published."))),
    p(
      t("Who voted online was checked against the closing whose fingerprint is on every page."),
      " ",
      describeNames(rollCompared),
    ),
    describePaperHours(voting),
    bullets(instructions, "ol"),
    table([t("Contest"), t("Registered voters"), t("Online votes"), t("May vote on paper")], turnout),
  );
}

/** @param {boolean} rollCompared */
export const describeNames = (rollCompared) =>
  rollCompared
    ? t("The names were checked against the committee's own roll.")
    : t("The names come from the server: compare them with the committee's own roll.");

/** @param {number} columns @param {Content[]} content */
const fullRow = (columns, ...content) => element("tr", { class: "full" }, element("td", { colspan: String(columns) }, ...content));

/**
 * A table that begins a page and ends with signatures. The heading is in its head, which every browser repeats on each page.
 *
 * @param {Attendance} attendance
 * @param {Phrase} title
 * @param {[Phrase, string][]} columns Their labels, or "" for none, and the classes that set their widths.
 * @param {HTMLElement[]} rows
 */
function sheet(attendance, title, columns, rows) {
  const trustees = attendance.election.keys.groups.flatMap((group) => group.trustees);
  const signatures = fullRow(columns.length, h3("Signatures"), element("div", { class: "boxes" }, trustees.map(({ name }) => small(name))));
  const body = element("tbody", {});
  for (const one of [...rows, signatures]) body.append(one); // a long roll has more rows than a call can have arguments
  return element(
    "table",
    { class: "sheet" },
    element("colgroup", {}, columns.map(([, width]) => element("col", { class: width }))),
    element("thead", {}, fullRow(columns.length, heading(attendance, title)), columns[0][0] && element("tr", { class: "columns" }, columns.map(([label]) => element("th", { scope: "col" }, label)))),
    body,
  );
}

/** @param {Attendance} attendance @param {Contest[]} contests @param {Map<string, Elector>} electors */
function attendanceList(attendance, contests, electors) {
  const { manifest } = attendance.election;
  const inColumns = contests.length <= MAX_COLUMNS;
  const width = inColumns ? contests.length : BOXES_PER_LINE;
  /** @param {Attendance["lines"][0]} [line] */
  const box = (line) => {
    if (!line) return element("td", { class: "barred" }, inColumns && t("Not an elector"));
    const label = !inColumns && small(contestName(manifest, line.contest));
    if (line.voted) return element("td", { class: "barred" }, label, strong(t("Voted online")));
    return element("td", { class: "free" }, label, manifest.paper?.channels.includes("post") && element("p", { class: "post" }, t("By post")));
  };
  const rows = [...electors.values()].flatMap((elector) => {
    const { voter, lines } = elector;
    const own = contests.flatMap((contest) => lines.get(contest.id) ?? []);
    if (own.length === 0) return [];
    const places = inColumns ? contests.map((contest) => lines.get(contest.id)) : own;
    // A revoked proxy keeps its holder only where they had voted.
    const holder = own.every((line) => line.holder) && electors.get(own[0].holder);
    // The name is repeated on each of an elector's lines, since some browsers end a page between them.
    return Array.from({ length: Math.ceil(places.length / width) }, (_, line) =>
      element(
        "tr",
        { class: inColumns ? "elector" : line ? "elector labelled continued" : "elector labelled" },
        element("th", { scope: "row" }, listedName(elector), holder && small(t("Proxy held by {name} ({id})", { name: holder.name, id: holder.voter }))),
        element("td", {}, voter),
        Array.from({ length: width }, (_, column) => box(places[line * width + column])),
      ),
    );
  });
  /** @type {[Phrase, string][]} */
  const boxes = contests.slice(0, width).map(({ id }) => [inColumns ? contestName(manifest, id) : "Signature", ""]);
  const title = t("Attendance list: {colleges}", { colleges: [...new Set(contests.map(({ college }) => college))].join(", ") });
  return sheet(attendance, title, [[t("Name"), width > 1 ? "name" : ""], [t("No. on the roll"), "figure"], ...boxes], rows);
}

/** @param {Attendance} attendance @param {Contest} contest */
function blankCountSheet(attendance, { id }) {
  const { manifest } = attendance.election;
  const rows = [
    ...HOURS.map(([, label]) => element("tr", {}, element("th", { scope: "row" }, label), element("td", { colspan: "2" }))),
    fullRow(3, t("Count paper ballots only. Count every envelope: remove none to make the figures agree.")),
    ...countSheet(manifest, id).flatMap(({ title, strike, rows: own }) => [
      ...(strike ? [fullRow(3, t("A ballot on which every name is struck out counts as blank."))] : []),
      element("tr", { class: "columns" }, [title, t("Tally marks"), "Total"].map((label) => element("th", { scope: "col" }, label))),
      ...own.map(({ label, list }) => row(label, ["", ""], Boolean(list))),
    ]),
    fullRow(3, element("div", { class: "boxes" }, small(t("Note on any difference (it is published: name no elector)")))),
  ];
  return sheet(attendance, t("Count sheet: {contest}", { contest: contestName(manifest, id) }), [["", ""], ["", ""], ["", "figure"]], rows);
}
