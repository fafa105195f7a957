// SPDX-License-Identifier: GPL-3.0-or-later
// The state machine of the ballot page on its own: every state that any order of events can reach.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { initial, isSettled, next, view } from "../../site/voting_site/static/casting.js";

const refusals = ["NotSignedIn", "AnotherVoter", "NotOpen", "InvalidBallot"].map((kind) => ({ name: "ServiceError", kind }));
const failures = [
  ...["REF-6", "ACT-7", "BAL-3", "WGT-4"].map((check) => ({ name: "Refused", check })),
  { kind: "Unsupported" },
  { name: "TypeError" },
];
const EVENTS = [
  ..."ready review placed back confirm progress send copied alreadyVoted silence signedOut taken".split(" ").map((name) => [name]),
  ...refusals.map((error) => ["refused", { error }]),
  ...[...refusals, ...failures].map((error) => ["failed", { error }]),
  ...["receipt", "log"].flatMap((evidence) => ["only", "last", "older"].map((which) => ["found", { evidence, which }])),
  ...["missing", "unread"].map((sought) => ["notFound", { sought }]),
];
const BOTH = [false, true];
const STARTS = [[true, false], [false, false], [false, true]].flatMap(([open, voted]) => BOTH.map((earlier) => initial({ open, voted, earlier })));

/** Every transition, as [state, event, state after it]. */
const STEPS = [];
const STATES = new Map(STARTS.map((one) => [JSON.stringify(one), one]));
for (const state of STATES.values())
  for (const [event, facts] of EVENTS) {
    const after = next(Object.freeze(state), event, facts);
    STEPS.push([state, event, after]);
    if (!STATES.has(JSON.stringify(after))) STATES.set(JSON.stringify(after), after);
  }

const said = (state) => [...view(state).notice, ...view(state).headline];
const says = (state, ...names) => names.some((name) => said(state).includes(name));
const each = (holds) => STATES.forEach((state, name) => assert.ok(holds(state), name));
const after = (known, ...events) =>
  events.reduce((state, event) => next(state, ...[event].flat()), initial({ open: true, voted: false, earlier: false, ...known }));
const CONFIRMED = ["ready", "review", "placed", "confirm"];

test("the page has a text for all that can be said, and no other", () => {
  const page = readFileSync(new URL("../../site/voting_site/templates/vote.html", import.meta.url), "utf8");
  const used = [...STATES.values()].flatMap((state) => [...said(state), ...view(state).activity, view(state).panel]).filter(Boolean);
  assert.deepEqual(new Set(used), new Set([...page.matchAll(/data-for="([^"]+)"/g)].map(([, name]) => name)));
});

test("this choice is said to be recorded only when the ballot that was sent has been found", () => {
  const recorded = (state) => says(state, "Voted", "ByReceipt", "InLog");
  for (const [before, event, now] of STEPS)
    if (recorded(now) && !recorded(before)) assert.deepEqual([before.stage, event], ["sending", "found"]);
});

test("a page that shows the voter as having voted says on whose word", () =>
  each((state) => {
    const source = says(state, "ByReceipt", "ByKeptReceipt", "ByEarlierReceipt", "InLog", "EarlierInLog", "ByRegister", "AlreadyVoted");
    return source === (view(state).panel === "StateVoted");
  }));

test("a ballot that was sent is said not to be recorded only after a refusal", () => {
  for (const [before, event, now] of STEPS)
    if (before.stage === "sending" && says(now, "NotRecorded", "NotRecordedYet", "NothingSent"))
      assert.ok(["refused", "alreadyVoted"].includes(event), event);
});

test("a confirmed choice that waits or is settled has exactly one outcome", () =>
  each((state) => {
    const outcomes = ["ByReceipt", "InLog", "NotRecorded", "NotRecordedYet", "OutcomeUnknown"].filter((name) => says(state, name));
    return state.confirmed && (state.waiting || isSettled(state)) ? outcomes.length === 1 : outcomes.length <= Number(state.confirmed);
  }));

test("the page is held from the confirmation until its last word, and while a receipt is unsaved", () =>
  each((state) => {
    const { held, part, offersFile } = view(state);
    return held === ((state.confirmed && !isSettled(state)) || ((part === "receipt" || offersFile) && !state.taken));
  }));

test("the last word stands", () => {
  for (const [before, , now] of STEPS) if (isSettled(before)) assert.deepEqual(said(now), said(before));
});

test("a time-out before anything was sent ends the wait", () => {
  const waiting = after({}, ...CONFIRMED, "silence");
  assert.deepEqual(said(waiting), ["Unreachable", "NotRecordedYet", "Retrying"]);
  assert.deepEqual(said(next(next(waiting, "signedOut"), "send")), ["NotRecorded", "NotSignedIn"]);
});

test("the receipt of another window's ballot is not this one's", () => {
  const second = after({}, ...CONFIRMED, "send", "alreadyVoted", ["found", { evidence: "receipt", which: "only" }]);
  assert.deepEqual(said(second), ["OtherWindow", "NotRecorded", "FirstReceipt", "VotedBefore", "ByEarlierReceipt"]);
});

test("a receipt that outlives its session says so", () => {
  const receipt = after({}, ...CONFIRMED, "send", ["found", { evidence: "receipt" }]);
  assert.deepEqual([view(receipt).saysSignedOut, view(next(receipt, "signedOut")).saysSignedOut], [false, true]);
});

test("a receipt that is shown again does not read like a refusal", () => {
  const again = after({ voted: true, earlier: true }, ["found", { evidence: "receipt", which: "only" }]);
  assert.deepEqual(said(again), ["VoteRecorded", "ByKeptReceipt"]);
  each((state) => !says(state, "VotedBefore") || says(state, "NotRecorded", "LastNotRecorded"));
});

test("a confirmed choice is at once not recorded yet, and being encrypted only once that has begun", () => {
  const activity = (...events) => view(after({}, ...CONFIRMED, ...events)).activity;
  assert.deepEqual([activity(), activity("silence")], [["NotRecordedYet"], []]);
  assert.deepEqual(activity("silence", "progress"), ["NotRecordedYet", "Encrypting"]);
});

test("a ballot that somebody has copied is not kept, however often that happens", async () => {
  const folder = new URL("../../site/voting_site/static/", import.meta.url);
  const source = readFileSync(new URL("controller.js", folder), "utf8").replace("/static/site/", folder.href);
  const { Controller } = await import(`data:text/javascript,${encodeURIComponent(source)}`);
  const stored = [];
  const nothing = async () => ({});
  const copied = () => Promise.reject({ name: "ServiceError", kind: "InvalidBallot", check: "BAL-4" });
  const page = new Controller(
    { open: true, voted: false },
    {
      connect: async () => ({ open: nothing, place: nothing, prepare: nothing, cast: copied }),
      kept: { any: false, add: (bytes) => stored.push(bytes), forget: () => stored.splice(0) },
      ...Object.fromEntries(["changed", "hold", "announce", "pause", "reportCopy"].map((name) => [name, nothing])),
    },
  );
  await page.start();
  await page.review();
  await page.confirm("blank");
  assert.deepEqual([page.view.notice[0], stored.length], ["NotRecorded", 0]);
});
