// SPDX-License-Identifier: Apache-2.0
// The relay's routes in memory, behind the page's real HTTP client. A test makes it lie through `intercept`.

import { Api } from "../../trustee/api.js";
import { KeyMeeting } from "../../trustee/keys/index.js";
import { work } from "./support.js";

export const refuse = (status) => Response.json({ error: "StateError", check: "", message: "No." }, { status });
export const turn = () => new Promise(setImmediate);

/** Let everything else run until a condition holds. */
export async function until(condition) {
  while (!condition()) await turn();
}

export class Server {
  /** "round/sender" -> message. */
  messages = new Map();
  /** Every request, as {seat, method, round, sender}. */
  requests = [];
  /** Gets a request and a function that answers it honestly; returns a response, bytes or a list. */
  intercept = (request, answer) => answer();
  #waiting = [];
  #leave = new AbortController();

  /** @param {import("node:test").TestContext} t Meetings that still wait are left when it ends. */
  constructor(t) {
    t.after(() => this.#leave.abort());
  }

  /** Return who has posted in a round. */
  senders(round) {
    return [...this.messages.keys()].filter((key) => key.startsWith(`${round}/`)).map((key) => Number(key.split("/")[1])).sort();
  }

  /** Return a participant's meeting, with `reports`, the list of its progress. */
  meeting(invitation, seat, options = {}) {
    const fetch = (url, init) => this.#fetch(seat, new URL(url), init, invitation.participants.length);
    const api = new Api({ base: "https://vote.test/", token: "t" }, { fetch, sleep: turn });
    const reports = [];
    const usual = { ...work, sleep: turn, signal: this.#leave.signal, onProgress: (progress) => reports.push(progress) };
    return Object.assign(new KeyMeeting(api, invitation, seat, { ...usual, ...options }), { reports });
  }

  async #fetch(seat, url, { method, body, signal }, size) {
    const [round, sender] = url.pathname.split("/").slice(4);
    const request = { seat, method, round, sender: Number(sender ?? 0), path: url.pathname };
    this.requests.push(request);
    const answer = async () => {
      const key = `${round}/${sender}`;
      if (method === "PUT") {
        if (String(this.messages.get(key) ?? body) !== String(body)) return refuse(409);
        this.messages.set(key, body);
        for (const wake of this.#waiting.splice(0)) wake();
        return new Response(null, { status: 204 });
      }
      if (sender) return this.messages.get(key) ?? refuse(404);
      if (url.search && this.senders(round).length < size && !this.senders(0).length)
        await new Promise((wake) => (this.#waiting.push(wake), signal.addEventListener("abort", wake)));
      return this.senders(round);
    };
    const result = await this.intercept(request, answer);
    return result instanceof Response ? result : Array.isArray(result) ? Response.json(result) : new Response(result);
  }
}
