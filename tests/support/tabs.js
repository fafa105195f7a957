// SPDX-License-Identifier: GPL-3.0-or-later
// The tabs of one browser, without a DOM: the site's controller, state machine, session and kept ballots, and the client.
// tabs.py sends one command a line. When nothing more can happen, the reply says what the tabs show and ask for.

import { createInterface } from "node:readline";

const SHORTEST_WAIT = 10_000; // the client's shorter pauses pass at once

let now = 0;
let timers = new Set();
Date.now = () => now;
globalThis.setTimeout = (go, wait) => {
  const timer = { go, due: wait < SHORTEST_WAIT ? now : now + wait };
  timers.add(timer);
  return timer;
};
globalThis.clearTimeout = (timer) => timers.delete(timer);

// Cryptography runs in other threads. One call at a time makes every run alike, and tells when all is done.
let computing = Promise.resolve();
for (const name of ["importKey", "encrypt", "decrypt", "verify", "deriveBits", "sign", "exportKey", "digest"]) {
  const real = crypto.subtle[name].bind(crypto.subtle);
  crypto.subtle[name] = (...given) => {
    const result = computing.then(() => real(...given));
    computing = result.catch(() => {});
    return result;
  };
}

const [{ Client }, { Controller }, { Kept, KeptCredential, KeptReceipt }, { Session }] = await Promise.all(
  ["client/client", "site/controller", "site/kept", "site/session"].map((name) => import(`${process.argv[2]}/${name}.js`)),
);

const storageIn = (stored) => ({
  getItem: (name) => stored.get(name) ?? null,
  setItem: (name, value) => stored.set(name, value),
  removeItem: (name) => stored.delete(name),
});
const stored = new Map();
const storage = storageIn(stored);
const storedByTab = { a: new Map(), b: new Map() };
const tabs = new Map();
const unanswered = new Map();
let requests = [];
let acts = [];
let count = 0;
const base64 = (bytes) => Buffer.from(bytes ?? []).toString("base64");

/** A page: what page-life.js and vote.js connect in a browser. */
class Page {
  held = false;
  signedOut = false;
  showsReceipt = false;

  constructor({ tab, settings, ...session }) {
    this.tab = tab;
    const act = (name) => acts.push({ tab, act: name });
    this.timer = new Session({ ...session, entries: { who: "who", active: "active" } }, storage, {
      isHeld: () => this.held && !this.showsReceipt,
      canSignOut: () => true,
      warn() {},
      ask: (isActive) => isActive && act("keep alive"),
      signOut: () => act("sign out"),
      signOutInPlace: () => act("sign out in place"),
      clear: () => ((this.signedOut = true), this.controller?.signedOut()),
      leave: (idle) => act(idle ? "leave idle" : "leave"),
    });
    if (!settings) return;
    this.controller = new Controller(settings, {
      kept: new Kept(storage, settings.place, settings.key),
      keptReceipt: new KeptReceipt(storageIn(storedByTab[tab]), settings.place, settings.receiptKey),
      credential: new KeptCredential(storageIn(storedByTab[tab]), settings.credentialKey),
      connect: async () => new Client(settings.api, this.fetch, { voter: settings.voter }),
      changed: () => (this.showsReceipt = this.controller.view.part === "receipt"),
      hold: (held) => (this.held = held),
      announce: () => this.timer.renew(),
      pause: (wait) => new Promise((go) => setTimeout(go, wait)),
      reportCopy: async () => {},
    });
    this.controller.start();
  }

  fetch = (path, { method = "GET", headers, body, credentials, signal }) =>
    new Promise((resolve, reject) => {
      const isOpen = () => tabs.get(this.tab) === this;
      if (!isOpen()) return;
      unanswered.set(++count, (answer) => isOpen() && (answer ? resolve(answer) : reject(new TypeError("No connection."))));
      signal.addEventListener("abort", () => isOpen() && reject(signal.reason));
      requests.push({ id: count, tab: this.tab, path, method, headers, body: base64(body), cookies: credentials !== "omit" });
    });

  toJSON() {
    const { view, state, ballot, receipt, commitment, opening } = this.controller ?? {};
    return { ...view, commitment, opening, signedOut: this.signedOut, stage: state?.stage ?? "", ballot: base64(ballot?.bytes), code: ballot?.code, receipt: receipt?.code };
  }
}

const COMMANDS = {
  restart() {
    for (const one of [stored, ...Object.values(storedByTab), tabs, unanswered]) one.clear();
    timers = new Set();
  },
  load: (page) => tabs.set(page.tab, new Page(page)),
  unload({ tab }) {
    tabs.get(tab)?.controller?.left();
    tabs.delete(tab);
  },
  press({ tab, button, given }) {
    const { timer, controller } = tabs.get(tab);
    timer.renew();
    if (button === "sign out") timer.signingOut();
    else controller[button](given);
  },
  answer: ({ id, status, body }) => unanswered.get(id)?.(status && new Response(Buffer.from(body, "base64"), { status })),
  look: () => tabs.forEach(({ timer }) => timer.look()),
};

async function settle() {
  for (;;) {
    const before = computing;
    await before;
    await new Promise(setImmediate);
    if (computing !== before) continue;
    const timer = [...timers].find(({ due }) => due <= now);
    if (!timer) return;
    timers.delete(timer);
    timer.go();
  }
}

for await (const line of createInterface({ input: process.stdin })) {
  const { command, time, ...given } = JSON.parse(line);
  now = 1000 * time;
  COMMANDS[command](given);
  await settle();
  console.log(JSON.stringify({ requests, acts, tabs: Object.fromEntries(tabs) }));
  [requests, acts] = [[], []];
}
