// SPDX-License-Identifier: GPL-3.0-or-later
// «Preuve de vote»: this device checks the signature, and reads the log where it is public.

import { now, written } from "/static/site/time.js";
import { BackgroundClient, Client, Refused, readCode } from "/static/client/index.js";
import { fetchSaved } from "/static/site/saved.js";

const find = (selector, within = document) => within.querySelector(selector);
const elections = JSON.parse(find("#settings").textContent);
const verdict = find("#verdict");
const field = find("#reference");

const say = (kind) => verdict.append(find(`[data-for="${kind}"]`, find("#texts").content).cloneNode(true));
const tell = (...lines) =>
  verdict.append(...lines.map((line) => Object.assign(document.createElement("p"), { textContent: line })));

const clients = elections.map((one) => {
  const client = one.files ? new Client(one.api, fetchSaved(one)) : new BackgroundClient(one.api);
  return { client, opened: client.open(one.election) };
});

async function check(typed) {
  if (!/[\w-]{20}/.test(typed)) return checkCode(typed); // a reference has longer words, even if it was cut
  for (const { client, opened } of clients) {
    const { manifest } = await opened;
    try {
      const found = await client.check(typed);
      say("signed");
      say(found.overdue ? doubtOf(found) : found.presence);
      if (found.by === "service" && found.presence !== "unread") say("service");
      const contest = manifest.contests.find((one) => one.id === found.contest);
      const hour = find("time", verdict);
      if (hour) hour.textContent = written(new Date(found.publishBy * 1000));
      return tell(manifest.event, `${contest.title} – ${contest.college}`);
    } catch (error) {
      if (!(error instanceof Refused && error.check.startsWith("REF"))) throw error;
    }
  }
  say("invalid");
}

/** Say why a ballot seems late, though nothing in the log is dated that late. */
const doubtOf = ({ publishBy }) => (now() <= 1000 * publishBy ? "ahead" : "overdue");

async function checkCode(typed) {
  try {
    readCode(typed);
  } catch {
    return say("mistyped");
  }
  let any = false;
  for (const { client } of clients) {
    const { ballots } = await client.find(typed);
    if (!ballots) return say("unread");
    for (const { college, section } of ballots) {
      if (!any) say("label");
      any = true;
      if (college) tell(`${college}, ${section}`);
    }
  }
  if (!any) say("nothing");
}

async function answer() {
  verdict.replaceChildren();
  say("checking");
  const checking = verdict.firstElementChild;
  try {
    await check(field.value);
  } catch (error) {
    say(error.kind === "Unsupported" ? "unsupported" : "failed");
    if (error.check) tell(error.check);
  } finally {
    checking.remove();
  }
}

find("#check").addEventListener("submit", (event) => {
  event.preventDefault();
  answer();
});
find("#check button").disabled = false; // before, the browser would send the form itself
verdict.replaceChildren();
const given = location.hash.slice(1) || window.name; // of a QR code, or of the page of the vote
if (given) {
  field.value = given;
  window.name = "";
  history.replaceState(null, "", location.pathname);
  answer();
}
