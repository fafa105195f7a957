// SPDX-License-Identifier: GPL-3.0-or-later
// The controller of a ballot page: it calls the client, and feeds what happens to the state machine. It touches no DOM.
// A ballot that was sent is kept until the voter has its receipt, so that a later page can ask for it.

import { initial, isSettled, next, view } from "/static/site/casting.js";

const MILLISECONDS_BETWEEN_TRIALS = 10_000;

export class Controller {
  #settings;
  #ports;
  #client;
  #opened;
  /** Counts reviews, so that one that the voter has left stops asking. */
  #reviews = 0;
  /** Who votes, and with which weight. */
  place;
  /** The ballot that this page has sent. */
  ballot;
  /** The receipt that is shown, with its ballot. */
  receipt;

  /**
   * @param {{ election: string, contest: string, open: boolean, voted: boolean }} settings From the server.
   * @param {object} ports
   * @param {() => Promise<import("/static/client/index.js").Client>} ports.connect Rejects if this device cannot vote.
   * @param {import("./kept.js").Kept} ports.kept
   * @param {() => void} ports.changed Called after every change of state.
   * @param {(held: boolean) => void} ports.hold Whether the page must not be left unasked.
   * @param {() => void} ports.announce There is an answer to read, however long the voter has waited for it.
   * @param {(milliseconds: number) => Promise<void>} ports.pause Before a request is repeated.
   * @param {() => Promise<unknown>} ports.reportCopy
   */
  constructor(settings, ports) {
    this.#settings = settings;
    this.#ports = ports;
    this.state = initial({ ...settings, earlier: ports.kept.any });
  }

  get view() {
    return view(this.state);
  }

  async start() {
    this.#ports.changed();
    if (!["loading", "recalling"].includes(this.state.stage)) return;
    try {
      this.#client = await this.#ports.connect();
    } catch {
      const error = { kind: "Unsupported" };
      return this.#on("failed", { error }) || this.#on("notFound", { sought: "unread", error });
    }
    if (!this.#on("ready")) return this.#recall();
    await this.#open().catch((error) => (error.passing ? this.#on("silence") : this.#on("failed", { error })));
  }

  /** Find out in whose name the vote counts, before it can be confirmed. */
  async review() {
    if (!this.#on("review")) return;
    const review = ++this.#reviews;
    const ask = () => this.#open().then(() => this.#client.place(this.#settings.contest));
    try {
      this.place = await this.#persistently(ask, () => review === this.#reviews && this.state.stage === "checking");
      this.#on("placed");
    } catch (error) {
      if (review === this.#reviews && !error.passing) this.#on("failed", { error });
    }
  }

  /** @returns {boolean} Whether the voter is back at the choice. */
  back() {
    this.#reviews++;
    return this.#on("back");
  }

  /** Encrypt a choice and send it. One that somebody copied on its way is encrypted afresh, once. */
  async confirm(choice, progress) {
    if (!this.#on("confirm")) return;
    try {
      await this.#cast(choice, progress).catch(async (error) => {
        if (error.check !== "BAL-4") throw error;
        this.#on("copied");
        await this.#ports.reportCopy().catch(() => {});
        await this.#cast(choice, progress);
      });
    } catch (error) {
      if (this.state.stage !== "sending" || error.name !== "ServiceError") this.#on("failed", { error });
      else if (error.kind === "NoReceipt") this.#on("found", { evidence: "log" });
      else if (error.kind !== "AlreadyVoted") this.#on("refused", { error });
      else if (this.#on("alreadyVoted")) await this.#recall();
    }
  }

  /** The session has ended, and the page stays. */
  signedOut() {
    this.#on("signedOut");
  }

  /** The voter has saved the receipt or the file, or has declined to. */
  taken() {
    if (this.#on("taken")) this.#ports.kept.forget();
  }

  /** The page is being left. Who had a final answer before them needs no kept ballot. */
  left() {
    const { evidence, sought, error } = this.state;
    if (evidence || (sought && !error)) this.#ports.kept.forget();
  }

  async #cast(choice, progress) {
    const report = (done, of) => {
      if (!this.state.computing) this.#on("progress");
      progress?.(done, of);
    };
    this.ballot = await this.#persistently(() => this.#client.prepare(this.#settings.contest, choice, report));
    if (this.state.stage !== "encrypting") return;
    await this.#ports.kept.add(this.ballot.bytes);
    if (!this.#on("send")) return;
    const receipt = await this.#persistently(() => this.#client.cast(this.ballot)).catch((error) => {
      if (error.check === "BAL-4") this.#ports.kept.forget(); // the copy has a receipt, which is not this voter's
      throw error;
    });
    this.receipt = { ...this.ballot, ...receipt };
    this.#on("found", { evidence: "receipt" });
  }

  /** The register has the voter's mark: find out whether one of the ballots that this browser has sent is in the box. */
  async #recall() {
    if (this.state.stage !== "recalling") return;
    try {
      await this.#persistently(() => this.#open());
      const restored = (await this.#ports.kept.read()).map((bytes) => this.#client.restore(bytes));
      const sent = (await Promise.all(restored)).filter(({ code }) => code !== this.ballot?.code);
      for (const ballot of sent) {
        const { recorded, receipt } = await this.#persistently(() => this.#client.outcome(ballot));
        if (!recorded) continue;
        const which = sent.length === 1 ? "only" : ballot === sent.at(-1) ? "last" : "older";
        this.receipt = receipt && { ...ballot, ...receipt };
        return this.#on("found", { evidence: receipt ? "receipt" : "log", which });
      }
      this.#on("notFound", { sought: sent.length || this.ballot ? "missing" : "unread" });
    } catch (error) {
      this.#on("notFound", { sought: "unread", error });
    }
  }

  /** Load and check the election, unless that has succeeded or is under way. */
  #open() {
    return (this.#opened ??= this.#client.open(this.#settings.election).catch((error) => {
      this.#opened = undefined;
      throw error;
    }));
  }

  /** Repeat a call until it has an answer, or until the page has moved on. */
  async #persistently(call, isWanted = this.#whileInStage()) {
    for (;;) {
      try {
        return await call();
      } catch (error) {
        if (!error.passing || !isWanted()) throw error;
        this.#on("silence");
        await this.#ports.pause(MILLISECONDS_BETWEEN_TRIALS);
        if (!isWanted()) throw error;
      }
    }
  }

  #whileInStage() {
    const { stage } = this.state;
    return () => this.state.stage === stage;
  }

  /** @returns {boolean} Whether the event was heeded. */
  #on(event, facts) {
    const before = this.state;
    this.state = next(before, event, facts);
    if (this.state === before) return false;
    const { hold, announce, changed } = this.#ports;
    if (this.view.held) hold(true); // first, or a time-out that is overdue would take the answer away
    if (isSettled(this.state) && (this.state.stage !== before.stage || event === "taken")) announce();
    hold(this.view.held);
    changed();
    return true;
  }
}
