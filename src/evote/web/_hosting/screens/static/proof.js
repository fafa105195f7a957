// SPDX-License-Identifier: GPL-3.0-or-later
// «Preuve de vote»: this device checks the signature, and reads the log where it is public.

import { now, written } from "./time.js";
import { isWrongClosing } from "../client/closed-box.js";
import { BackgroundClient, Client, Refused } from "../client/index.js";
import { readCode } from "../client/reference.js";
import { fetchSaved } from "./saved.js";

const find = (selector, within = document) => within.querySelector(selector);
const elections = JSON.parse(find("#settings").textContent);
const verdict = find("#verdict");
const field = find("#reference");
const fault = find("#reference-error");
const MOST_BYTES = 1 << 16; // of a saved receipt
/** How a saved receipt names a ballot that the service refused as a copy. */
const REFUSED = /\(BAL-4\)\W+(\w{4}-\w{4}-\w{4})/g;

const text = (kind) => find(`[data-for="${kind}"]`, find("#texts").content).cloneNode(true);
const note = (textContent) => Object.assign(document.createElement("p"), { className: "small", textContent });

/** Return a verdict, followed by some details. */
function about(kind, ...details) {
  const said = text(kind);
  said.append(...details);
  return said;
}

const clients = elections.map((one) => {
  const client = one.files ? new Client(one.api, fetchSaved(one)) : new BackgroundClient(one.api);
  return { ...one, client, open: () => client.open(one.election), opened: client.open(one.election) };
});

const manifestOf = async (one) => (await (one.opened = one.opened.catch(one.open))).manifest;

/** Return the counting unit of an entry of the log, if it can be had. All are read, so the site learns nothing. */
async function unitAt(one, manifest, index) {
  const read = async () => (await (await fetch(`${document.body.dataset.path}proof/units.json`, { credentials: "omit" })).json())[one.election];
  const units = one.units ?? (await read().catch(() => undefined));
  return manifest.counting.units[units?.[index]];
}

/** Name the sections that a ballot is counted with. Where a contest has several units, the log tells which. */
async function sectionOf(one, manifest, { contest, index, section }) {
  const { title, sections = [] } = manifest.contests.find(({ id }) => id === contest) ?? {};
  if (sections.length === 1 && sections[0].name === title) return ""; // the default, which tells nothing
  if (section) return section;
  const units = manifest.counting.units.filter((unit) => unit.contest === contest);
  const unit = units.length === 1 ? units[0] : index >= 0 && (await unitAt(one, manifest, index));
  if (unit?.contest !== contest) return "";
  return sections.flatMap(({ id, name }) => (unit.sections.includes(id) ? [name] : [])).join(", ");
}

/** Return a table of a ballot's election, contest, college and section. */
async function factsOf(one, ballot) {
  const manifest = await manifestOf(one);
  const contest = ballot.contest ?? (await unitAt(one, manifest, ballot.index))?.contest;
  const { title, college } = manifest.contests.find(({ id }) => id === contest) ?? {};
  const section = contest && (await sectionOf(one, manifest, { ...ballot, contest }));
  const facts = text("facts");
  const shown = new Set(); // a simple vote gives one title to the election, its ballot and its college
  for (const [name, textContent] of Object.entries({ title, event: manifest.event, college, section })) {
    const row = find(`[data-fact="${name}"]`, facts);
    if (textContent && !shown.has(textContent)) Object.assign(find("dd", row), { textContent, dir: "auto", lang: manifest.languages[0] });
    else row.remove();
    shown.add(textContent);
  }
  return facts;
}

/** Of what a verdict can say, keep what holds for a ballot. Without its contest, that is what holds for the election. */
function keepTrue(said, { counted, withheld }, { contest, closingSigner, waiting, due, keyLost }) {
  const states = {
    counted: !withheld ? "unknown" : withheld.includes(contest) ? "withheld" : counted,
    signer: closingSigner,
    waiting: waiting === "found",
    due,
    lost: Boolean(keyLost),
  };
  for (const [name, state] of Object.entries(states))
    for (const one of said.querySelectorAll(`[data-${name}]:not([data-${name}="${state}"])`)) one.remove();
}

/** Return whether a confirmation is lacking that should be there: a count comes after a closing. */
const lacksClosing = ({ counted }, { confirmed, closingUnread }) => closingUnread || (counted && !confirmed);

/** Return the name of the text for a verdict on a reference. */
function kindOf(one, verdict) {
  const { presence, overdue, confirmed, waiting } = verdict;
  if (verdict.cancelled && presence !== "missing") return "cancelled"; // a missing ballot may be why, and is evidence
  if (presence === "pending" && waiting === "absent") return "absent";
  // A receipt from before a restore does not show that the ballot was kept.
  const restored = find(verdict.keyLost ? '[data-for="restored"]' : "[data-interrupted]", find("#texts").content);
  if (restored && (presence === "pending" || presence === "unread") && waiting !== "found") return "restored";
  if ((presence === "found" || presence === "pending" || waiting === "found") && lacksClosing(one, verdict)) return "unconfirmed";
  const doubt = overdue && doubtOf(verdict);
  if (doubt === "overdue" || (doubt && waiting !== "found")) return doubt; // a fast clock does not hide a ballot that was found
  if (presence === "found" || waiting === "found") return confirmed ? "found" : "listed";
  return presence;
}

/** Return a warning for each ballot that a saved receipt names as refused, and that is in the log all the same. */
async function keptCopies(one, receipt) {
  const codes = Array.from(receipt.matchAll(REFUSED), ([, code]) => code);
  if (!codes.length) return [];
  const warning = (kind) => (code) => {
    const said = text(kind);
    find("code", said).textContent = code;
    return said;
  };
  try {
    return ((await one.client.findInLog(codes)) ?? (await admitted(one, codes))).map(warning("kept"));
  } catch {
    return codes.map(warning("kept-unchecked")); // the verdict on the voter's own ballot stands
  }
}

/** Return the codes that the service itself finds, which is all there is to go by until the log is public. */
async function admitted({ client, counted }, codes) {
  if (counted) throw new Error("The log should be public.");
  const found = await Promise.all(codes.map((code) => client.find(code)));
  return codes.filter((_, i) => found[i].ballots.length);
}

/** Return what can be said of a reference or a code. */
async function check(typed) {
  if (!typed.trim()) return text("empty");
  if (typed.startsWith("%PDF")) return text("pdf");
  if (!/[\w-]{20}/.test(typed)) return checkCode(typed); // a reference has longer words, even if it was cut
  for (const one of clients) {
    await manifestOf(one);
    try {
      const found = await one.client.check(typed);
      const kind = kindOf(one, found);
      const said = about(kind, ...(await keptCopies(one, typed)), await factsOf(one, found));
      // The closing publishes every ballot. A deadline beyond it only says from when a ballot is late.
      const due = found.publishBy >= (await one.opened).inForce.graceEnds ? "closing" : "hour";
      keepTrue(said, one, { ...found, due });
      find("time", said)?.append(written(new Date(found.publishBy * 1000)));
      if (found.by === "service" && !["cancelled", "unread", "listed", "absent", "unconfirmed"].includes(kind)) said.append(text("service"));
      return said;
    } catch (error) {
      if (!(error instanceof Refused && error.check.startsWith("REF"))) throw error;
    }
  }
  return text("invalid");
}

/** Say why a ballot seems late, though nothing in the log is dated that late. */
const doubtOf = ({ publishBy }) => (now() <= 1000 * publishBy ? "ahead" : "overdue");

async function checkCode(typed) {
  try {
    readCode(typed);
  } catch {
    return text(/^\d{8}(\d{8})?$/.test(typed.replace(/\s/g, "")) ? "sign-in" : "mistyped");
  }
  let cancelled = 0;
  for (const one of clients) {
    await manifestOf(one);
    if ((await one.opened).inForce.cancelled && ++cancelled === clients.length) return text("cancelled");
    const { ballots } = await one.client.find(typed);
    if (!ballots.length) continue;
    const listed = ballots.some((ballot) => lacksClosing(one, ballot)) ? "unconfirmed" : "listed-label";
    const kind = ballots.every(({ confirmed }) => confirmed) ? "label" : listed;
    const said = about(kind, ...(await Promise.all(ballots.map((ballot) => factsOf(one, ballot)))));
    keepTrue(said, one, { closingSigner: ballots[0].closingSigner });
    return said;
  }
  return text(clients.some(({ files }) => files && !files["record/checkpoint"]) ? "early" : "nothing");
}

const kindOfFailure = (error) => (error.kind === "Unsupported" ? "unsupported" : isWrongClosing(error) ? "wrong" : "failed");
const failure = (error) => about(kindOfFailure(error), ...(error.check ? [note(error.check)] : []));

let questions = 0;
/** Show a verdict above the form, or what is wrong with the text beside its field. */
async function answer(typed = field.value) {
  const question = ++questions;
  verdict.replaceChildren(text("checking"));
  const said = await check(typed).catch(failure);
  if (question !== questions) return;
  dispatchEvent(new Event("news")); // see page-life.js
  const wrong = said.matches("span");
  fault.replaceChildren(...(wrong ? [said] : []));
  verdict.replaceChildren(...(wrong ? [] : [said]));
  field.setAttribute("aria-invalid", wrong);
  field.parentElement.classList.toggle("wrong", wrong);
  (wrong ? field : verdict).focus({ preventScroll: true });
  if (wrong) fault.scrollIntoView({ block: "center" });
  else scrollTo(0, 0);
}

find("#saved")?.addEventListener("change", async ({ target }) => {
  if (!target.files.length) return;
  const read = await target.files[0].slice(0, MOST_BYTES).text();
  field.value = read.startsWith("%PDF") ? "" : read;
  target.value = "";
  answer(read);
});
find("#check").addEventListener("submit", (event) => {
  event.preventDefault();
  answer();
});
find("#check button").disabled = false; // before, the browser would send the form itself
verdict.replaceChildren();
// The page in the other language checks the same again. It is in the tab's name, since addresses stay in histories.
for (const link of document.querySelectorAll("a[hreflang]"))
  link.addEventListener("click", () => (window.name = field.value));
/** Check the reference that a QR code or the receipt has brought along. */
function take() {
  const given = location.hash.slice(1) || window.name;
  if (!given || given === "main") return;
  field.value = given;
  window.name = "";
  history.replaceState(null, "", location.pathname);
  answer();
}
addEventListener("hashchange", take); // another QR code, in the same tab
take();
