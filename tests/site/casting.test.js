// SPDX-License-Identifier: GPL-3.0-or-later
// The state machine of the ballot page on its own: every state that any order of events can reach.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { initial, isSettled, next, view } from "../../src/evote/web/_hosting/screens/static/casting.js";
import { Controller } from "../../src/evote/web/_hosting/screens/static/controller.js";

const refusals = ["NotSignedIn", "AnotherVoter", "NotOpen", "InvalidBallot"].map((kind) => ({ name: "ServiceError", kind }));
const SUSPENDED = { name: "ServiceError", kind: "NotOpen", check: "BOX-16" };
const REVOKED = { name: "ServiceError", kind: "NotEligible", check: "PRX-3" };
const CANCELLED = { name: "ServiceError", kind: "NotOpen", check: "CAN-4" };
refusals.push(SUSPENDED, CANCELLED, REVOKED);
const failures = [
  ...["REF-6", "ACT-7", "BAL-3", "WGT-4", "ELG-6", "ELG-9"].map((check) => ({ name: "Refused", check })),
  { kind: "Unsupported" },
  { name: "TypeError" },
];
const EVENTS = [
  ..."ready lock unlock review placed encrypted audit opened again back confirm progress copied alreadyVoted silence signedOut taken".split(" ").map((name) => [name]),
  ...["ELG-1", "ELG-6"].map((wrongCode) => ["lock", { wrongCode }]),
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
const CONFIRMED = ["ready", "review", "placed", "encrypted", "confirm"];

test("the page has a text for all that can be said, and no other", () => {
  const page = readFileSync(new URL("../../src/evote/web/_hosting/screens/templates/vote.html", import.meta.url), "utf8");
  const used = [...STATES.values()].flatMap((state) => [...said(state), ...view(state).activity, ...view(state).codeFault, view(state).panel]).filter(Boolean);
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
      assert.ok(["refused", "alreadyVoted", "copied"].includes(event), event);
});

test("a confirmed choice that waits or is settled has exactly one outcome", () =>
  each((state) => {
    const outcomes = ["ByReceipt", "InLog", "NotRecorded", "NotRecordedYet", "OutcomeUnknown"].filter((name) => says(state, name));
    return state.confirmed && (state.waiting || isSettled(state)) ? outcomes.length === 1 : outcomes.length <= Number(state.confirmed || Boolean(state.copied));
  }));

test("the page is held from the confirmation until its last word, and while a receipt is unsaved", () =>
  each((state) => {
    const { held, part, offersFile } = view(state);
    return held === ((state.confirmed && !isSettled(state)) || ((part === "receipt" || offersFile) && !state.taken));
  }));

for (const error of [SUSPENDED, CANCELLED, REVOKED])
  test(`${error.check} is named as the cause, before and after confirming`, () => {
    assert.deepEqual(said(after({}, "ready", "review", ["failed", { error }])), ["NothingSent", error.check]);
    assert.deepEqual(said(after({}, ...CONFIRMED, ["refused", { error }])), ["NotRecorded", error.check]);
  });

test("the last word stands", () => {
  for (const [before, , now] of STEPS) if (isSettled(before) && view(now).part === view(before).part) assert.deepEqual(said(now), said(before));
});

test("a time-out before anything was sent ends the wait", () => {
  const waiting = after({}, "ready", "review", "placed", "silence");
  assert.deepEqual([said(waiting), view(waiting).activity], [["Unreachable", "NothingSent", "Retrying"], []]);
  assert.deepEqual(view(next(waiting, "progress")).activity, ["Encrypting"]);
  assert.deepEqual(said(next(next(waiting, "signedOut"), "encrypted")), ["NothingSent", "NotSignedIn"]);
});

test("the receipt of another window's ballot is not this one's", () => {
  const second = after({}, ...CONFIRMED, "alreadyVoted", ["found", { evidence: "receipt", which: "only" }]);
  assert.deepEqual(said(second), ["OtherWindow", "NotRecorded", "FirstReceipt", "VotedBefore", "ByEarlierReceipt"]);
});

test("no receipt is shown after a sign-out, but a late answer is told", () => {
  each((state) => !(state.signedOut && view(state).part === "receipt"));
  assert.deepEqual(said(after({}, ...CONFIRMED, "signedOut", ["found", { evidence: "receipt" }])), ["ByReceipt", "SessionEnded"]);
});

test("a receipt that is shown again does not read like a refusal", () => {
  const again = after({ voted: true, earlier: true }, ["found", { evidence: "receipt", which: "only" }]);
  assert.deepEqual(said(again), ["VoteRecorded", "ByKeptReceipt"]);
  each((state) => !says(state, "VotedBefore") || says(state, "NotRecorded", "LastNotRecorded"));
});

test("CHK-4: a ballot leaves only when the voter confirms at the recap", () => {
  for (const [before, event, now] of STEPS)
    if (now.stage === "sending" && before.stage !== "sending") assert.deepEqual([before.stage, event], ["reviewing", "confirm"]);
  each((state) => !(state.copied && says(state, "NothingSent")));
});

/** Start a controller over a client whose commitments are the choice and a serial number. */
async function started(changes = {}, settings = {}) {
  const [stored, sent] = [[], []];
  const nothing = async () => ({});
  let serial = 0;
  const client = {
    open: nothing,
    place: nothing,
    prepare: async (_, choice) => ({ commitment: `${choice} ${++serial}`, code: `code ${serial}` }),
    audit: async ({ commitment }) => `opening of ${commitment}`,
    ...changes,
    cast: (ballot) => (sent.push(ballot.commitment), (changes.cast ?? nothing)()),
  };
  const page = new Controller(
    { open: true, voted: false, ...settings },
    {
      connect: async () => client,
      kept: { any: false, add: (bytes) => stored.push(bytes), forget: () => stored.splice(0) },
      keptReceipt: { any: false, read() {}, keep() {}, forget() {} },
      credential: { read() {}, keep() {}, forget() {} },
      ...Object.fromEntries(["changed", "hold", "announce", "pause", "reportCopy"].map((name) => [name, nothing])),
    },
  );
  await page.start();
  return { page, stored, sent };
}

test("CHK-4: a copied ballot is not kept, and the next one waits for the voter", async () => {
  const { page, stored, sent } = await started({ cast: () => Promise.reject({ name: "ServiceError", check: "BAL-4" }) });
  await page.review("a");
  await page.confirm();
  assert.deepEqual([page.view.notice, page.commitment, stored, sent], [["NotRecordedYet", "Copied"], "a 2", [], ["a 1"]]);
  await page.confirm();
  assert.deepEqual([page.commitment, stored, sent], ["a 3", [], ["a 1", "a 2"]]);
  assert.deepEqual(page.refused, ["code 1", "code 2"]);
});

test("CHK-2: the commitment changes only with the choice or after an audit", async () => {
  const { page, sent } = await started();
  const review = async (choice) => (page.back(), await page.review(choice), page.commitment);
  assert.deepEqual([await review("a"), await review("a"), await review("b")], ["a 1", "a 1", "b 2"]);
  await Promise.all([page.audit(), page.confirm()]);
  assert.deepEqual([page.commitment, page.opening, sent], [undefined, "opening of b 2", []]);
  assert.deepEqual([await review("b"), page.opening], ["b 3", undefined]);
  await Promise.all([page.confirm(), page.audit()]);
  assert.deepEqual([page.opening, sent], [undefined, ["b 3"]]);
});

test("a choice that was changed during its encryption is never sent", async () => {
  for (const order of ["ab", "ba"]) {
    const finish = {};
    const { page, sent } = await started({ prepare: (_, choice) => new Promise((go) => (finish[choice] = () => go({ commitment: choice }))) });
    for (const step of [() => page.review("a"), () => page.back(), () => page.review("b"), ...[...order].map((one) => () => finish[one]())]) {
      step();
      await new Promise(setImmediate);
    }
    await page.confirm();
    assert.deepEqual(sent, ["b"]);
  }
});

test("going back cancels the encryption, which is no failure", async () => {
  const prepare = (...[, , , { signal }]) => new Promise((_, reject) => signal.addEventListener("abort", () => reject(signal.reason)));
  const { page } = await started({ prepare });
  const reviewed = page.review("a");
  await new Promise(setImmediate);
  page.back();
  await reviewed;
  assert.deepEqual([page.state.stage, page.view.notice], ["choosing", []]);
});

test("a place or a letter note that fails its check is not blamed on the voting code", async () => {
  for (const check of ["WGT-4", "ELG-9"]) {
    const { page } = await started({ useCode: () => Promise.reject({ name: "Refused", check }) }, { needsCode: true });
    await page.enterCode("any");
    assert.deepEqual([page.view.notice, page.view.check, page.view.codeFault], [["NothingSent", "WGT-4"], check, []]);
  }
});
