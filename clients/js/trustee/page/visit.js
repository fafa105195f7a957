// SPDX-License-Identifier: Apache-2.0
// One visit of one participant: the server's state as last polled, and what the page holds in memory only.

import { ServiceError } from "../../src/errors.js";
import { sha256 } from "../../src/hashes.js";
import { KEYS, MANIFEST } from "../../src/kinds.js";
import { hasUnknownDuty, json } from "../api.js";
import { Answers, Unchecked } from "../verify/index.js";
import { byId, fill, notice, strong, update } from "./dom.js";
import { haveDecrypted, showsActOfYours } from "./earlier_acts.js";
import { UNKNOWN_VERSION } from "./problems.js";
import { showProgress } from "./progress.js";
import { isOwnCopy, serverWords } from "./server_words.js";
import { cache, exclusively, memory, shareEntry } from "./storage.js";
import { duration, t } from "./words.js";

/** @typedef {"answered" | "silent" | "later-release" | "token-lost"} Contact What the last poll gave. */

/** @typedef {"" | "key" | "act"} Forgotten Nothing; a key that was made in the trustee's name; or an act under a dealer's key. */

/** Milliseconds between polls. */
const POLL = 1000;
/** Seconds by which the clocks may differ before acts are refused (ACT-12). */
const CLOCK_TOLERANCE = 300;

export class Visit extends EventTarget {
  /** Unverified: it decides only what the page offers to do. @type {import("../api.js").State} */
  state = /** @type {any} */ (undefined);
  /** The tag of each proposed act as last seen, by its name. It changes when the act is proposed again. @type {Record<string, string>} */
  proposals = {};
  /** The same, for those that the trustee will not sign. @type {Map<string, string>} */
  #declined = new Map();
  /** The opened key share. @type {import("../keys/index.js").KeyShare | undefined} */
  share;
  /** The attempt at a key that this tab has joined. */
  joined = "";
  /** The mode in the invitation, during a key meeting. @type {string | undefined} */
  invitedMode;
  /** The digest of the manifest whose seal was signed in this visit. */
  sealRead = "";
  /** What the trustee has answered to the needs of their duties. */
  answers = new Answers();
  /** The box's fingerprint and the closing's digest, once the trustee pressed to sign and decrypt. */
  consented = "";
  /** The digest of the paper act that was on the screen at that press. */
  figuresRead = "";
  /** Remarks that are typed and not yet sent. @type {string | undefined} */
  remarks;
  /** Whether the server has refused the link. */
  revoked = false;
  /** Whether it did so because it has no such election. */
  deleted = false;
  /** Whether it did so because it has closed the file, and erased all links (BBD-21). */
  fileClosed = false;
  /** What the server shows of this trustee's, under a key that this browser has neither made nor opened a share of (RMT-19). @type {Forgotten} */
  #forgotten = "";
  /** Whether there was any when the share was opened. A code restores no memory, so the trustee is still told. */
  #startedEmpty = false;
  #polled = Promise.resolve();

  /** @param {import("../api.js").Api} api @param {import("../workers.js").WorkerPool} pool */
  constructor(api, pool) {
    super();
    this.api = api;
    this.pool = pool;
  }

  /** Poll until the signal. @param {AbortSignal} signal */
  async watch(signal) {
    while (!signal.aborted) {
      await this.refresh();
      await new Promise((resolve) => setTimeout(resolve, POLL));
    }
  }

  /** Read the state now. Polls take turns, so that an old answer never replaces a newer one. */
  refresh() {
    return (this.#polled = this.#polled.then(() => this.#poll()));
  }

  async #poll() {
    /** @type {Contact} */
    let contact = "answered";
    const before = this.state?.revision;
    try {
      const state = await this.api.state();
      if (state.revision !== before && state.duties.some(({ step }) => step === "sign")) {
        for (const [name, { tag }] of Object.entries(await this.api.files())) {
          const act = /^acts\/([a-z0-9-]+)\.json$/.exec(name);
          if (act) this.proposals[act[1]] = tag;
        }
      }
      if (this.share) [this.#startedEmpty, this.#forgotten] = [this.#startedEmpty || this.#forgotten !== "", ""];
      else if (state.stage !== this.state?.stage) this.#forgotten = await this.#findForgotten(state);
      state.sealed = state.stage === this.state?.stage ? this.state.sealed : await this.#sealedOptions(state);
      state.isOwnCopy = isOwnCopy(this.api);
      if (state.isOwnCopy) this.#vouchForNames(state);
      this.state = state;
    } catch (error) {
      contact = error instanceof Unchecked && error.code === "version" ? "later-release" : "silent";
      this.deleted = error instanceof ServiceError && error.status === 404 && !error.passing;
      this.fileClosed = error instanceof ServiceError && error.status === 409 && error.check === "ARC-6";
      const isUnknown = error instanceof ServiceError && error.status === 401;
      if (isUnknown && error.check === "RMT-17") contact = "token-lost"; // the link may be good, so the polls go on
      this.revoked = this.deleted || this.fileClosed || (isUnknown && contact !== "token-lost");
    }
    showFrame(this, this.revoked ? "answered" : contact, this.#forgotten === "key", this.#startedEmpty || this.#forgotten === "act");
    if (this.revoked || this.state?.revision !== before) this.dispatchEvent(new Event("change"));
  }

  /** Take the trustees' names from the opened share, if there is one. @param {import("../api.js").State} state */
  #vouchForNames(state) {
    const keys = this.share?.keys;
    state.namesUnchecked = !keys || state.trustees.some(({ id }) => !keys.trustee(id));
    if (keys) state.trustees = state.trustees.map(({ id, name }) => ({ id, name: keys.trustee(id)?.name ?? name }));
  }

  /** A first visit with a dealer's share has forgotten nothing. @param {import("../api.js").State} state @returns {Promise<Forgotten>} */
  async #findForgotten(state) {
    const { stage, you } = state;
    if (you.role !== "trustee" || stage === "preparation" || stage === "key") return "";
    const keys = await this.api.file("ceremony/keys.json", KEYS.limit);
    if (keys === undefined || (await cache.get(shareEntry(await sha256(keys), you.id)))) return "";
    if (json(keys)?.ceremony !== "dealer") return "key";
    return (await showsActOfYours(state, this.api.source)) ? "act" : "";
  }

  /** Unverified, like the state. A manifest that is wrong gets its verdict from the verifier. @param {import("../api.js").State} state */
  async #sealedOptions({ stage, you }) {
    if (you.role !== "trustee" || !["scheduled", "voting", "paper"].includes(stage)) return undefined;
    const manifest = json((await this.api.file("record/manifest.json", MANIFEST.limit)) ?? new Uint8Array());
    return { paper: Boolean(manifest?.paper), checking: Boolean(manifest?.checking_minutes) };
  }

  /** Wait until the state's revision is another than `since`. @param {AbortSignal} signal @param {string} [since] @returns {Promise<void>} */
  changed(signal, since = this.state?.revision) {
    return new Promise((resolve, reject) => {
      signal.throwIfAborted();
      if (this.state?.revision !== since) return resolve();
      const abort = () => reject(signal.reason);
      signal.addEventListener("abort", abort, { once: true });
      this.addEventListener("change", () => (signal.removeEventListener("abort", abort), resolve()), { once: true, signal });
    });
  }

  /** Pass over a proposed act for this visit, so that it keeps the trustee from no other duty. @param {string} act */
  decline(act) {
    this.#declined.set(act, this.proposals[act]);
    this.dispatchEvent(new Event("change"));
  }

  /** The name of the first act that the trustee is asked to sign. */
  get actToSign() {
    const isDeclined = (/** @type {string} */ act) => this.#declined.has(act) && this.#declined.get(act) === this.proposals[act];
    return this.state.duties.find(({ step, act }) => step === "sign" && !isDeclined(act))?.act;
  }

  /** The ids of those who have decrypted, by the server's word. */
  get decrypted() {
    return haveDecrypted(this.state);
  }

  /** @param {string} step @param {string} [act] */
  owes(step, act) {
    return this.state.duties.some((duty) => duty.step === step && (act === undefined || duty.act === act));
  }

  /**
   * What the verifier needs. The key's digest comes from the opened share, which only the trustee's code can vouch for.
   *
   * @param {import("../keys/index.js").KeyShare} share
   * @param {AbortSignal} signal
   * @returns {import("../verify/index.js").Context}
   */
  context(share, signal) {
    /** @param {import("../verify/index.js").Progress} progress */
    const onProgress = (progress) => signal.aborted || showProgress(progress);
    return { source: this.api.until(signal).source, memory, exclusively, pool: this.pool, keys: share.keys.digest, storageKey: share.storageKey, signal, onProgress };
  }
}

/** Show what surrounds every screen: whose page this is, and what needs attention. @param {Visit} visit @param {Contact} contact @param {boolean} unknownKey @param {boolean} startedEmpty */
function showFrame({ api, state, share, invitedMode }, contact, unknownKey, startedEmpty) {
  const drift = state && contact === "answered" ? Math.abs(state.time - Date.now() / 1000) : 0;
  update(
    byId("notices"),
    (contact === "later-release" || (state && hasUnknownDuty(state))) && notice("wait", UNKNOWN_VERSION),
    contact === "silent" && notice("wait", t("The server does not answer. Check your connection, and keep this page open: it tries again by itself.")),
    contact === "token-lost" &&
      notice("wait", t("Your link did not reach the voting site: a proxy or web server removes the header Authorization. Ask the organiser to have it passed on. A new link will not help.")),
    startedEmpty &&
      !["drill", "ready", "seal"].includes(state?.stage) && // until then there is nothing to remember
      notice(
        "wait",
        strong(t("This browser has no memory of this election")),
        t("It cannot know what you have seen, signed or sent from elsewhere, so it cannot warn you if the server contradicts that. If you can, use the browser that you used before."),
      ),
    unknownKey &&
      notice(
        "wait",
        strong(t("This browser has no memory of this election")),
        t("A key has been made in your name. If you took part, and have your activation code, go on. If not, somebody else may have used your link: tell the other trustees, and have the organiser start again with new links."),
      ),
    state?.hold && notice("wait", t("The organiser has put the opening on hold. The vote will not open until the hold is lifted.")),
    state?.abandoned &&
      !state.destruction_requested &&
      notice(
        "wait",
        strong(t("The organiser has declared this vote abandoned")),
        serverWords(String(state.abandoned)),
        t("That is the organiser's word alone, and does not bind you. If enough trustees have their activation codes, you can still count."),
      ),
    state?.alerts.length > 0 && notice("bad", strong(t("The server reports a problem")), serverWords(...state.alerts)),
    drift > CLOCK_TOLERANCE &&
      notice("wait", t("This computer's clock and the server's differ by about {gap}. Set your clock right, or tell the organiser.", { gap: duration(Math.round(drift / 300) * 300) })),
  );
  if (!state) return;
  // The heading stands above every screen, so an own copy puts nothing there that the server chose.
  update(byId("event"), isOwnCopy(api) ? api.address.host : state.event);
  update(byId("seat"), share?.trustee.name ?? (isOwnCopy(api) ? t("Trustee's page") : state.you.name));
  // The server's word is the last resort: called a test election, a real act would be signed without care.
  byId("mode").hidden = (invitedMode ?? share?.keys.document.mode ?? state.mode) !== "TEST";
  if (!byId("mode").hasChildNodes()) fill(byId("mode"), t("Test election. Results are not binding."));
}
