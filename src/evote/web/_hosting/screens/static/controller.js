// SPDX-License-Identifier: GPL-3.0-or-later
// The controller of a ballot page: it calls the client, and feeds what happens to the state machine. It touches no DOM.
//
// A receipt's life:
// 1. A ballot that was sent is kept until the voter has saved its receipt, so that a later page of theirs can ask for it.
// 2. The tab keeps the receipt that it shows, for a reload.
// 3. After a sign-out the page shows no receipt, and the tab keeps none.

import { initial, isSettled, isWrongCode, next, view } from "./casting.js";

const MILLISECONDS_BETWEEN_TRIALS = 10_000;

export class Controller {
  #settings;
  #ports;
  #client;
  #opened;
  /** Counts reviews, so that nothing comes of one that the voter has left. */
  #reviews = 0;
  /** The choice under review. */
  #choice;
  /** Its ballot, until that is sent or opened. */
  #prepared;
  /** Cancels the encryption under way, which for a long ranking would hold up the next. */
  #encryption;
  #opening;
  /** The same without the name, which the voter may ask for instead. */
  #unnamedOpening;
  /** Who votes, and with which weight. */
  place;
  /** The ballot that this page has sent. */
  ballot;
  /** The receipt that is shown. @type {{ code: string, reference: string, sections: string[], weight: number } | undefined} */
  receipt;
  /** The tracking codes of ballots that were refused as copies. The service may have kept them. */
  refused = [];

  /**
   * @param {{ election: string, contest: string, open: boolean, voted: boolean, needsCode: boolean, last: boolean, label?: string }} settings
   *   From the server. `last`: the voter has no other ballot left to cast. `label`: the name that an audit shows.
   * @param {object} ports
   * @param {() => Promise<import("../client/index.js").Client>} ports.connect Rejects if this device cannot vote.
   * @param {import("./kept.js").Kept} ports.kept
   * @param {import("./kept.js").KeptReceipt} ports.keptReceipt
   * @param {import("./kept.js").KeptCredential} ports.credential
   * @param {(done: number, of: number) => void} [ports.progress] Of the encryption.
   * @param {() => void} ports.changed Called after every change of state.
   * @param {(held: boolean) => void} ports.hold Whether the page must not be left unasked.
   * @param {() => void} ports.announce There is an answer to read, however long the voter has waited for it.
   * @param {(milliseconds: number) => Promise<void>} ports.pause Before a request is repeated.
   * @param {() => Promise<unknown>} ports.reportCopy
   */
  constructor(settings, ports) {
    this.#settings = settings;
    this.#ports = ports;
    if (!settings.voted) ports.keptReceipt.forget(); // a restore has lost its ballot
    this.state = initial({ ...settings, earlier: ports.kept.any || ports.keptReceipt.any });
  }

  get view() {
    return view(this.state);
  }

  /** The commitment code of the ballot that can be confirmed or audited now. */
  get commitment() {
    return this.state.stage === "reviewing" ? this.#prepared.commitment : undefined;
  }

  /** The opening code of the ballot that has just been audited. */
  get opening() {
    return this.state.stage === "audited" ? this.#opening : undefined;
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
    if (this.state.stage !== "loading") return (await this.#showKeptReceipt()) || this.#recall();
    const { needsCode, contest } = this.#settings;
    const credential = needsCode && (await this.#ports.credential.read());
    if (credential) return this.#unlock(() => this.#client.useCredential(contest, credential));
    this.#on(needsCode ? "lock" : "ready");
    await this.#open().catch((error) => (error.passing ? this.#on("silence") : this.#on("failed", { error })));
  }

  /** Derive the voter's key from the voting code, and keep it for this tab's other ballots. Nothing is signed yet. */
  async enterCode(code) {
    if (!this.#on("unlock")) return;
    await this.#unlock(async () => {
      const credential = await this.#client.useCode(this.#settings.contest, code, { extractable: true });
      if (!this.state.signedOut) await this.#ports.credential.keep(credential);
    });
  }

  /**
   * Find out in whose name the vote counts, and encrypt the choice, before it can be confirmed.
   * This must not start before the recap: it begins with a request, and the number and timing of such requests would
   * tell the server how many options a voter ranks.
   */
  async review(choice) {
    if (!this.#on("review")) return;
    // CHK-2: the same choice keeps its commitment, which a checker may have scanned.
    if (JSON.stringify(choice) !== JSON.stringify(this.#choice)) this.#prepared = undefined;
    this.#choice = choice;
    const place = await this.#duringReview(() => this.#open().then(() => this.#client.place(this.#settings.contest)));
    if (!place) return;
    this.place = place;
    if (this.#on("placed")) await this.#encrypt();
  }

  /** Open the ballot instead of sending it (CHK-3). */
  async audit() {
    if (!this.#on("audit")) return;
    const ballot = this.#takePrepared();
    const codes = await this.#duringReview(async () => {
      const opening = await this.#client.audit(ballot);
      return [opening, this.#settings.label ? await this.#client.withoutLabel(opening) : opening];
    });
    if (!codes) return;
    [this.#opening, this.#unnamedOpening] = codes;
    this.#on("opened");
  }

  /** Whether the opening code that is shown names the voter. */
  get isOpeningNamed() {
    return this.#opening !== this.#unnamedOpening;
  }

  /** Show the opening code that names nobody instead. */
  hideName() {
    this.#opening = this.#unnamedOpening;
    this.#ports.changed();
  }

  /** After an audit, encrypt the same choice afresh. */
  async again() {
    if (this.#on("again")) await this.#encrypt();
  }

  /** @returns {boolean} Whether the voter is back at the choice. */
  back() {
    this.#reviews++;
    this.#encryption?.abort();
    return this.#on("back");
  }

  /** Send the ballot whose commitment is shown. */
  async confirm() {
    if (!this.#on("confirm")) return;
    try {
      this.ballot = this.#takePrepared();
      await this.#ports.kept.add(this.ballot.bytes);
      const receipt = await this.#persistently(() => this.#client.cast(this.ballot));
      await this.#keepReceipt({ ...this.ballot, ...receipt }, "only");
      this.#on("found", { evidence: "receipt" });
    } catch (error) {
      if (error.name !== "ServiceError") this.#on("failed", { error });
      else if (error.check === "BAL-4") await this.#replaceCopied();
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

  /** The page is being left. Who had a final answer before them needs no kept ballot, unless its receipt is unsaved. */
  left() {
    const { evidence, sought, error } = this.state;
    if (evidence === "log" || (sought && !error)) this.#ports.kept.forget();
  }

  /** Give the client the voter's key, which it checks against the sealed roll (ELG-6). */
  async #unlock(useKey) {
    try {
      await this.#persistently(() => this.#open().then(useKey));
      this.#on("ready");
    } catch (error) {
      if (!isWrongCode(error)) return void this.#on("failed", { error });
      this.#ports.credential.forget();
      this.#on("lock", { wrongCode: error.check });
    }
  }

  async #encrypt() {
    const review = this.#reviews;
    const progress = (done, of) => {
      if (review !== this.#reviews) return;
      if (this.state.waiting) this.#on("progress");
      this.#ports.progress?.(done, of);
    };
    const { signal } = (this.#encryption = new AbortController());
    const prepare = () => this.#prepared ?? this.#client.prepare(this.#settings.contest, this.#choice, progress, { signal, label: this.#settings.label });
    const prepared = await this.#duringReview(prepare);
    if (!prepared) return;
    this.#prepared = prepared;
    this.#on("encrypted");
  }

  /** A ballot is sent or opened, never both. */
  #takePrepared() {
    const ballot = this.#prepared;
    this.#prepared = undefined;
    return ballot;
  }

  /** Somebody sent a copy first. The voter sees the new commitment, and confirms again (CHK-4). */
  async #replaceCopied() {
    this.#ports.kept.forget(); // the copy has a receipt, which is not this voter's
    this.refused.push(this.ballot.code);
    this.#ports.reportCopy().catch(() => {});
    this.#on("copied");
    if (this.state.stage === "encrypting") await this.#encrypt();
  }

  /** Return the result of a call; nothing if it fails, or if the voter has left this review meanwhile. */
  async #duringReview(call) {
    const [review, isInStage] = [this.#reviews, this.#whileInStage()];
    const isWanted = () => review === this.#reviews && isInStage();
    try {
      const result = await this.#persistently(call, isWanted);
      if (isWanted()) return result;
    } catch (error) {
      if (isWanted()) this.#on("failed", { error });
    }
  }

  /** Take a receipt that has been checked, with all that a reloaded page must say about it. */
  async #keepReceipt({ code, reference, sections, weight }, which) {
    this.receipt = { code, reference, sections, weight };
    await this.#ports.keptReceipt.keep({ receipt: this.receipt, refused: this.refused, which });
  }

  /** @returns {Promise<boolean>} Whether this tab has shown the voter's receipt before, and does so again. */
  async #showKeptReceipt() {
    const shown = await this.#ports.keptReceipt.read();
    if (!shown) return false;
    this.receipt = shown.receipt;
    this.refused = shown.refused;
    return this.#on("found", { evidence: "receipt", which: shown.which, taken: !this.#ports.kept.any });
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
        if (receipt) await this.#keepReceipt({ ...ballot, ...receipt }, this.state.confirmed ? "older" : which);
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
    const isLastWord = isSettled(this.state) && (this.state.stage !== before.stage || event === "taken");
    if (isLastWord || event === "copied") announce();
    if (this.state.signedOut || (this.state.evidence && this.#settings.last)) this.#ports.credential.forget();
    if (this.state.signedOut) this.#ports.keptReceipt.forget();
    hold(this.view.held);
    changed();
    return true;
  }
}
