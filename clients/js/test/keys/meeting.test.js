// SPDX-License-Identifier: Apache-2.0
// The key meeting against a dishonest relay, a dishonest chair and a bad network (RMT-3, RMT-4, RMT-5, RMT-7).

import assert from "node:assert/strict";
import { test } from "node:test";

import { readBase64url } from "../../src/bytes.js";
import { Refused } from "../../src/errors.js";
import { decodeBody } from "../../trustee/keys/dkg/transcript.js";
import { AttemptReplaced, InputError, randomCode, verifyCircle } from "../../trustee/keys/index.js";
import { dammDigit } from "../../trustee/keys/meeting-number.js";
import { WorkerFailure, WorkerPool } from "../../trustee/workers.js";
import { Server, refuse, turn, until } from "./server.js";
import { circleOf, circleOfSize, parse, vectors } from "./support.js";

const { invitation, fixed } = await circleOfSize(3);
const nameAt = (seat) => invitation.nameAt(seat);
const everybody = (server, options) => fixed.map((secrets, i) => server.meeting(invitation, i + 1, { fixed: secrets, ...options }));
const joinAll = (meetings) => Promise.allSettled(meetings.map((meeting) => meeting.join()));
const tickAll = (meeting) => meeting.unticked.forEach((seat) => meeting.tick(seat));
const secretIn = (opening) => decodeBody(opening.subarray(64), Infinity)[1];
const flipped = (bytes) => bytes.with(0, bytes[0] ^ 1);
const isRead = (request, seat, round, sender) =>
  request.method === "GET" && request.seat === seat && request.round === round && request.sender === sender;

/** Join, compare the number and tick, as honest people do. */
async function confirmed(server, options) {
  const meetings = everybody(server, options);
  await joinAll(meetings);
  for (const meeting of meetings.slice(1)) await meeting.enterNumber(meetings[0].number);
  meetings.forEach(tickAll);
  return meetings;
}

/** Run a meeting from `makeKey` to its end. */
async function complete(meeting) {
  const [keys, code] = [await meeting.makeKey(), randomCode()];
  await meeting.proveCustody(await meeting.sealShare(code), code);
  return verifyCircle(keys, await meeting.finish());
}

/** Check that a meeting has ended for good: nothing makes it post round 2, another round 1, or a new invitation. */
async function assertEnded(server, meeting, seat, code) {
  assert.equal(meeting.stage, "ended");
  assert.equal(meeting.error.code, code);
  const calls = [() => meeting.join(), () => meeting.enterNumber("000000000"), () => meeting.tick(1), () => meeting.makeKey(), () => meeting.finish()];
  for (const call of calls) await assert.rejects(async () => call(), { code });
  const writes = server.requests.filter((request) => request.seat === seat && request.method !== "GET");
  assert.deepEqual(writes.filter(({ method, round }) => method !== "PUT" || !["1", "commit", "reveal", "0"].includes(round)), []);
  assert.equal(writes.filter(({ round }) => round === "1").length, 1);
}

/** The relay plays everybody else towards each victim, in a separate attempt. Returns each side's server and meetings. */
async function separateAttempts(t, count) {
  const sides = Array.from({ length: count }, () => new Server(t)).map((server) => ({
    server,
    meetings: [1, 2, 3].map((seat) => server.meeting(invitation, seat)),
  }));
  await joinAll(sides.flatMap(({ meetings }) => meetings));
  return sides;
}

test("RMT-3: only the chair sees the number at first, and round 2 waits for every tick", async (t) => {
  const server = new Server(t);
  const [chair, second, third] = everybody(server);
  assert.throws(() => chair.tick(2));
  await joinAll([chair, second, third]);
  assert.match(chair.number, /^\d{3} \d{3} \d{3}$/);
  assert.deepEqual([chair.stage, second.stage, second.number], ["ticks", "entry", undefined]);
  assert.throws(() => second.tick(1));
  await assert.rejects(second.makeKey());
  const slip = String((Number(chair.number[0]) + 1) % 10) + chair.number.slice(1);
  await assert.rejects(second.enterNumber(slip), { name: "InputError", code: "number-mistyped" });
  await assert.rejects(second.enterNumber(chair.number.slice(1)), { name: "InputError", code: "number-length" });
  await second.enterNumber(chair.number);
  assert.equal(second.number, chair.number);
  for (const seat of [1, 2, 3, 4]) second.tick(seat);
  second.tick(3, false);
  assert.deepEqual(second.unticked, [3]);
  for (const meeting of [chair, second]) await assert.rejects(meeting.makeKey(), /ticked/);
  await assert.rejects(chair.join());
  assert.deepEqual([chair.stage, second.stage, server.senders(2), server.senders(0)], ["ticks", "ticks", [], []]);
});

test("RMT-3: a relay that shows two attempts is caught by the typed number, with no second try", async (t) => {
  const [one, other] = await separateAttempts(t, 2);
  const [chair, victim] = [one.meetings[0], other.meetings[1]];
  await assert.rejects(victim.enterNumber(chair.number), { check: "RMT-3", code: "different-number" });
  await assert.rejects(victim.enterNumber(other.meetings[0].number), { code: "different-number" });
  assert.equal(victim.number, undefined);
  await assertEnded(other.server, victim, 2, "different-number");
  assert.equal(secretIn(other.server.messages.get("0/2")).length, 32);
  // The chair never hears the victim read the number back.
  chair.tick(3);
  await assert.rejects(chair.makeKey(), /ticked/);
  assert.deepEqual(one.server.senders(2), []);
});

test("RMT-3: two trustees who are both told that they chair read out different numbers", async (t) => {
  const sides = await separateAttempts(t, 2);
  const [first, second] = sides.map(({ meetings }) => meetings[0]);
  assert.notEqual(first.number, second.number);
  for (const { server, meetings } of sides) {
    meetings[0].tick(3);
    await assert.rejects(meetings[0].makeKey(), /ticked/);
    await meetings[0].abandon();
    await assertEnded(server, meetings[0], 1, "different-number");
  }
});

test("RMT-3: a chair who reads two numbers gets round 2 from neither trustee", async (t) => {
  const [one, other] = await separateAttempts(t, 2);
  const [second, third] = [one.meetings[1], other.meetings[2]];
  const read = one.meetings[0].number;
  await second.enterNumber(read);
  await assert.rejects(third.enterNumber(read), { code: "different-number" });
  await assert.rejects(third.enterNumber(other.meetings[0].number), { code: "different-number" }); // "I misread"
  await assertEnded(other.server, third, 3, "different-number");
  second.tick(1);
  await assert.rejects(second.makeKey(), /ticked/);
  await second.abandon();
  await assertEnded(one.server, second, 2, "different-number");
});

const LIES = {
  "alters a reveal": ["wrong-reveal", (round, own, honest) => (round === "reveal" ? flipped(honest) : honest)],
  "shortens a reveal": ["wrong-reveal", (round, own, honest) => (round === "reveal" ? honest.subarray(1) : honest)],
  "lengthens a commitment": ["damaged-message", (round, own, honest) => (round === "commit" ? new Uint8Array(33) : honest)],
  "alters a commitment": ["wrong-reveal", (round, own, honest) => (round === "commit" ? flipped(honest) : honest)],
  "echoes the reader's commitment and reveal": ["wrong-reveal", (round, own, honest) => (round === "1" ? honest : own)],
};
for (const [what, [code, lie]] of Object.entries(LIES))
  test(`RMT-3: a relay that ${what} ends the attempt`, async (t) => {
    const server = new Server(t);
    server.intercept = async (request, answer) => {
      const honest = await answer();
      return isRead(request, 2, request.round, 3) && request.round !== "0" ? lie(request.round, server.messages.get(`${request.round}/2`), honest) : honest;
    };
    const meetings = everybody(server);
    await joinAll(meetings);
    await assertEnded(server, meetings[1], 2, code);
    assert.deepEqual([meetings[1].error.subject, meetings[1].number, meetings[1].opened], [nameAt(3), undefined, true]);
    // RMT-5: the others learn of the refusal, and open too.
    await assert.rejects(meetings[0].poll(), { code: "refused-by-other" });
    await assertEnded(server, meetings[0], 1, "refused-by-other");
    assert.deepEqual(secretIn(server.messages.get("0/1")), fixed[0].secret);
  });

test("RMT-3: the relay cannot replace a participant's own value, which is never read back", async (t) => {
  const server = new Server(t);
  server.intercept = (request, answer) => (request.method === "GET" && request.sender === request.seat ? new Uint8Array(32) : answer());
  assert.deepEqual((await confirmed(server)).map(({ stage }) => stage), ["ticks", "ticks", "ticks"]);
});

for (const round of ["commit", "reveal"])
  for (const how of ["unlisted", "absent"])
    test(`RMT-3: a withheld ${round} (${how}) only makes a participant wait`, async (t) => {
      const server = new Server(t);
      server.intercept = async (request, answer) => {
        if (how === "absent") return isRead(request, 2, round, 3) ? refuse(404) : answer();
        return isRead(request, 2, round, 0) ? (await answer()).filter((seat) => seat !== 3) : answer();
      };
      const meetings = everybody(server);
      joinAll(meetings);
      await until(() => server.senders(round).length === 3);
      const before = meetings[1].reports.length;
      await until(() => meetings[1].reports.length > before + 5);
      assert.deepEqual(meetings[1].reports.at(-1), { step: "number", awaited: [nameAt(3)], candidates: 0, offline: false });
      assert.deepEqual([meetings[1].stage, meetings[1].number], ["joining", undefined]);
      await assert.rejects(meetings[1].makeKey());
      assert.equal(server.senders("reveal").includes(2), round === "reveal");
      assert.deepEqual([server.senders(2), server.senders(0)], [[], []]);
    });

test("RMT-5: a refusal stops round 2 even after every tick, but an unsigned opening does not", async (t) => {
  const server = new Server(t);
  const [chair, second] = await confirmed(server);
  server.messages.set("0/3", new Uint8Array(200));
  await chair.poll();
  assert.equal(chair.stage, "ticks");
  await second.abandon();
  await assert.rejects(chair.makeKey(), { code: "refused-by-other", subject: nameAt(2) });
  await assertEnded(server, chair, 1, "refused-by-other");
});

test("RMT-5: an opening that the server drops is kept, and posted again", async (t) => {
  const server = new Server(t);
  const [chair] = await confirmed(server);
  server.intercept = () => refuse(503);
  await chair.poll();
  await chair.abandon();
  assert.equal(chair.opened, false);
  const { first, openings } = parse(chair.openedFile());
  assert.deepEqual([first.length, secretIn(readBase64url(openings[0])), openings.slice(1)], [3, fixed[0].secret, ["", ""]]);
  server.intercept = (_, answer) => answer();
  await assert.rejects(chair.poll(), { code: "different-number" });
  assert.deepEqual([chair.opened, server.senders(0)], [true, [1]]);
});

test("DKG-1: a message that is damaged on every reading stops the attempt", async (t) => {
  const server = new Server(t);
  const meetings = await confirmed(server);
  server.intercept = async (request, answer) => (isRead(request, 1, "2", 3) ? flipped(await answer()) : answer());
  await Promise.allSettled(meetings.map((meeting) => meeting.makeKey()));
  assert.deepEqual(meetings.map(({ error }) => error.code), ["damaged-message", "refused-by-other", "refused-by-other"]);
  assert.deepEqual([meetings[0].error.check, meetings[0].error.subject, server.senders(0)], ["DKG-1", nameAt(3), [1, 2, 3]]);
});

test("RMT-4: a second tab finds its seat taken, and disturbs nobody", async (t) => {
  const server = new Server(t);
  await confirmed(server);
  const tab = server.meeting(invitation, 2);
  await assert.rejects(tab.join(), { code: "seat-taken" });
  assert.deepEqual([tab.openedFile(), server.senders(0)], [undefined, []]);
});

test("RMT-4: a new attempt, a revoked link, a closed page and a failing device end the meeting without a verdict", async (t) => {
  const server = new Server(t);
  const [chair, second] = await confirmed(server);
  server.intercept = ({ seat }) => refuse(seat === 1 ? 410 : 401);
  await assert.rejects(chair.poll(), AttemptReplaced);
  await assert.rejects(second.makeKey(), { status: 401 });

  const [other, leaving] = [new Server(t), new AbortController()];
  const pool = new WorkerPool(() => assert.fail("out of memory"));
  const broken = await confirmed(other, { pool, signal: leaving.signal });
  for (const outcome of await Promise.allSettled(broken.map((meeting) => meeting.makeKey()))) assert.ok(outcome.reason instanceof WorkerFailure);

  const lonely = new Server(t).meeting(invitation, 1, { signal: leaving.signal });
  const joining = lonely.join();
  await until(() => lonely.reports.some(({ awaited }) => awaited.length === 2));
  leaving.abort();
  await assert.rejects(joining, { name: "AbortError" });
  for (const meeting of [chair, second, ...broken, lonely]) assert.deepEqual([meeting.stage, meeting.error instanceof Refused, meeting.openedFile()], ["ended", false, undefined]);
});

test("RMT-1: an invitation with absent trustees is refused", async (t) => {
  const { given } = vectors("circles").accepted.find((one) => one.given.invitation.absent.length);
  const withAbsent = (await circleOf(given)).invitation;
  assert.throws(() => new Server(t).meeting(withAbsent, 1), { check: "RMT-1", code: "absent-trustees" });
});

test("RMT-7: a trustee signs only after reopening the stored file, and a slip costs nothing", async (t) => {
  const server = new Server(t);
  const [chair, ...others] = await confirmed(server);
  const rest = Promise.all(others.map(complete));
  const keys = await chair.makeKey();
  await assert.rejects(chair.finish(), /reopening/);
  await assert.rejects(chair.sealShare("short"), { code: "unusable-code" });
  const [lost, code] = [randomCode(), randomCode()];
  const earlier = await chair.sealShare(lost);
  await assert.rejects(chair.proveCustody(earlier, code), (error) => error instanceof InputError && error.code === "wrong-code");
  const file = await chair.sealShare(code);
  await assert.rejects(chair.proveCustody(earlier, lost), { code: "other-file" });
  await assert.rejects(chair.finish(), /reopening/);
  assert.equal(server.senders(11).includes(1), false);
  const share = await chair.proveCustody(file, ` ${code}\n`);
  assert.deepEqual(Object.keys(share), ["keys", "trustee"]);
  const circle = await verifyCircle(keys, await chair.finish());
  assert.deepEqual(await rest, [circle, circle]);
  assert.deepEqual([...new Set(chair.reports.map(({ step }) => step))], ["keys", "number", "prepare", "search", "finish", "sign"]);
  await chair.abandon(); // too late
  assert.deepEqual([chair.stage, server.senders(0)], ["done", []]);
});

test("RMT-5: whoever has signed for the key opens with an empty secret", async (t) => {
  const server = new Server(t);
  const meetings = await confirmed(server);
  const signing = assert.rejects(complete(meetings[0]), { code: "refused-by-other" });
  await Promise.all(meetings.slice(1).map((meeting) => meeting.makeKey()));
  await until(() => server.senders(11).length);
  await meetings[1].abandon();
  await signing;
  await assert.rejects(meetings[1].sealShare(randomCode()), { code: "different-number" });
  assert.deepEqual([1, 2].map((seat) => secretIn(server.messages.get(`0/${seat}`)).length), [0, 32]);
});

test("network failures at every request are retried, and never become a refusal", async (t) => {
  const server = new Server(t);
  const failures = [
    () => Promise.reject(new TypeError("offline")),
    async (answer, { method }) => (method === "PUT" && (await answer()), Promise.reject(new TypeError("the response was lost"))),
    () => refuse(503),
    () => new Response("<h1>Bad gateway</h1>", { status: 502 }),
    () => new Response("<h1>Not found</h1>", { status: 404 }),
    (_, { method }) => (method === "PUT" ? new Response(null, { status: 204 }) : new Response("<h1>Maintenance</h1>")),
  ];
  const tries = new Map();
  server.intercept = async (request, answer) => {
    await turn();
    const key = `${request.seat} ${request.method} ${request.path}`;
    tries.set(key, (tries.get(key) ?? -1) + 1);
    return (failures[tries.get(key)] ?? answer)(answer, request);
  };
  const meetings = await confirmed(server);
  const circles = await Promise.all(meetings.map(complete));
  assert.deepEqual([circles[0].participants.length, server.senders(0)], [3, []]);
  assert.deepEqual([meetings[0].reports.some(({ offline }) => offline), meetings[0].reports.at(-1).offline], [true, false]);
});

test("RMT-3: the check digit catches every wrong digit and every swap of neighbours", () => {
  const digits = [..."31415926"].concat(dammDigit("31415926"));
  digits.forEach((digit, i) => {
    for (const other of "0123456789") assert.equal(dammDigit(digits.with(i, other).join("")) === "0", other === digit);
    if (i && digits[i - 1] !== digit) assert.notEqual(dammDigit(digits.with(i, digits[i - 1]).with(i - 1, digit).join("")), "0");
  });
});
