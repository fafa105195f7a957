// SPDX-License-Identifier: Apache-2.0
// A page that signs its voter in by a header, on the calling thread and through the worker's messages.

import assert from "node:assert/strict";
import { afterEach, mock, test } from "node:test";

import { hex } from "../src/bytes.js";
import { dispatcher } from "../src/dispatch.js";
import { BackgroundClient, Client } from "../src/index.js";
import { Service, refusal } from "./service.js";

const API = "https://vote.example.org/v1";
const PERSONAL = ["ballot", "slot", "voter", "voter/ballots"];
const BALLOTS = [{ contest: "council", state: "not voted", open: true, voter: "ada", name: "Ada" }];
const GOOD = { Authorization: "Bearer good" };

globalThis.location = new URL(API);
afterEach(() => mock.reset());

/** Return a worker that lives in this thread, and gets only what could cross to a real one. */
function fakeWorker() {
  const worker = new EventTarget();
  const dispatch = dispatcher((data) => worker.dispatchEvent(new MessageEvent("message", { data: structuredClone(data) })));
  return Object.assign(worker, { postMessage: (message) => dispatch(structuredClone(message)), terminate() {} });
}

/** Serve an election to the bearer of one token. */
async function serve() {
  const service = await Service.open();
  const requests = [];
  service.instead("voter", () => ({ contests: {} }));
  service.instead("voter/ballots", () => ({ ballots: BALLOTS }));
  mock.method(globalThis, "fetch", (address, options) => {
    const path = address.slice(API.length + 1);
    const headers = new Headers(options.headers);
    requests.push({ path, headers, redirect: options.redirect });
    const isRefused = PERSONAL.includes(path) && headers.get("Authorization") !== GOOD.Authorization;
    return isRefused ? refusal(401, "NotSignedIn") : service.fetch(address, options);
  });
  return { service, requests, id: hex(service.id) };
}

const CLIENTS = {
  Client: (options) => new Client(API, undefined, options),
  BackgroundClient: (options) => new BackgroundClient(API, { ...options, worker: fakeWorker() }),
};

for (const [name, make] of Object.entries(CLIENTS)) {
  test(`${name} sends the headers with personal requests only, and follows no redirect with them`, async () => {
    for (const headers of [GOOD, new Headers(GOOD), async () => ({ ...GOOD, "evote-voter": "eve" })]) {
      const { requests, id } = await serve();
      const client = make({ voter: "ada", headers });
      assert.deepEqual(await client.contests(), BALLOTS);
      await client.open(id);
      const ballot = await client.prepare("council", "together");
      await client.check((await client.cast(ballot)).reference);
      await client.receipt(ballot);
      for (const request of requests) {
        const sent = [request.headers.get("Authorization"), request.headers.get("Evote-Voter"), request.redirect];
        assert.deepEqual(sent, PERSONAL.includes(request.path) ? ["Bearer good", "ada", "manual"] : [null, null, undefined]);
      }
    }
  });

  test(`${name} casts the same ballot once an expired token is replaced`, async () => {
    const { service, id } = await serve();
    let headers = GOOD;
    const client = make({ voter: "ada", headers: () => headers });
    await client.open(id);
    const ballot = await client.prepare("council", "together");
    headers = { Authorization: "Bearer expired" };
    await assert.rejects(client.cast(ballot), { name: "ServiceError", kind: "NotSignedIn", status: 401, passing: false });
    headers = GOOD;
    assert.equal((await client.cast(ballot)).code, ballot.code);
    assert.equal(service.sent.length, 1);
  });

  test(`${name} does not open with a refused or missing token, but does for somebody off the roll`, async () => {
    const { service, id } = await serve();
    await assert.rejects(make({ headers: { Authorization: "Bearer expired" } }).open(id), { kind: "NotSignedIn" });
    await assert.rejects(make({ headers: () => Promise.reject(new Error("No refresh")) }).open(id), { kind: "NotSignedIn", message: /No refresh/ });
    for (const wrong of ["secret", undefined, { Authorization: "secret\nline" }])
      await assert.rejects(make({ headers: () => wrong }).open(id), { name: "TypeError", message: /^`headers` must be(?!.*secret)/ });
    service.instead("voter", () => refusal(403, "NotEligible"));
    assert.equal((await make({ headers: GOOD }).open(id)).id, id);
  });

  test(`${name} opens a vote that has ended without using the token`, async () => {
    const { service, id } = await serve();
    service.phase = "tallied";
    assert.equal((await make({ headers: () => assert.fail() }).open(id)).id, id);
  });

  test(`${name} takes a redirect for a sign-in page`, async () => {
    mock.method(globalThis, "fetch", async () => ({ type: "opaqueredirect", ok: false, status: 0, body: null }));
    await assert.rejects(make({ headers: GOOD }).contests(), { kind: "NotUnderstood" });
  });

  test(`${name} can be cancelled while it waits for a token`, async () => {
    const stop = new AbortController();
    const headers = () => new Promise(() => setImmediate(() => stop.abort()));
    await assert.rejects(make({ headers }).contests({ signal: stop.signal }), { name: "AbortError" });
  });

  test(`${name} refuses an unknown option at once`, () => {
    for (const option of ["fetch", "token"]) assert.throws(() => make({ [option]: fetch }), { name: "TypeError", message: new RegExp(`no option .${option}`) });
    assert.throws(() => make({ headers: "Bearer good" }), /`headers` must be/);
  });
}

test("BackgroundClient refuses a fetch in the place where Client takes one", () => {
  assert.throws(() => new BackgroundClient(API, fetch), /cannot use your `fetch`/);
});
