// SPDX-License-Identifier: Apache-2.0
// What comes before a visit: the language, the browser's abilities, the link, and one tab for each link.

import { Api, readLink } from "../api.js";
import { WorkerPool } from "../workers.js";
import { button, byId, fill, h2, language, lead, p, setLanguage, small } from "./dom.js";
import { Mistake, VERBATIM, ask, field, footnote, show, submit } from "./screen.js";
import { cache } from "./storage.js";
import { attend } from "./tasks.js";
import { verifyRecords } from "./verify_record.js";
import { Visit } from "./visit.js";
import { t } from "./words.js";

/** @typedef {{ base: string, token: string }} Link */

/** A fragment that makes the page ask for a link. */
const OTHER_LINK = "#other";
/** A fragment that opens the verification of a downloaded record (RMT-26). */
const VERIFY = "#verify";
const NEVER = new AbortController().signal;
/** Milliseconds for a page that is being reloaded to release its lock. */
const HANDOVER = 1500;

/** @param {string} script The page's own script, which its workers run too. */
export async function start(script) {
  if (location.hash === VERIFY) return startVerifying(script);
  const address = location.origin + location.pathname;
  const given = location.hash && address + location.hash;
  // The token leaves the address bar at once: the screen may be shared on the call.
  const hideToken = () => history.replaceState(null, "", location.pathname);
  hideToken();
  // Opening a link in this tab changes only the fragment. The same link again must not end a meeting.
  addEventListener("hashchange", () => (address + location.hash === ofTab("link") ? hideToken() : location.reload()));
  offerLanguages(await cache.get("language"), (chosen) => cache.set("language", chosen));
  fill(byId("seat"), t("Trustee's page"));
  fill(byId("foot"), small(t("Nobody else ever needs your activation code.")));
  if (top !== self || !navigator.locks || !crypto.subtle || !AbortSignal.any) return refuseBrowser();

  const kept = given || ofTab("link") || (await cache.get(`link/${address}`)) || "";
  const isCut = given && !given.endsWith(OTHER_LINK);
  let link = readLink(kept) ?? (await askForLink(isCut ? t("The link that you opened is incomplete.") : undefined));
  byId("foot").append(button(t("Use another link"), () => location.replace(OTHER_LINK), "link"));
  const pool = new WorkerPool(workerMaker(script));
  for (;;) {
    const text = `${link.base}#${link.token}`;
    ofTab("link", text);
    // A saved copy keeps no link: all local files share one storage, and its user pastes the link each time (RMT-14).
    if (link.base === address) await cache.set(`link/${address}`, text);
    const api = new Api(link, { language });
    let deleted = false;
    let fileClosed = false;
    await inOneTab(link, async (signal) => {
      const visit = new Visit(api, pool);
      await attend(visit, signal);
      ({ deleted, fileClosed } = visit);
    });
    if (fileClosed) {
      return show("file-closed", t("Destroy your key share"), lead(t("The file of this vote is closed, and nothing more is asked of you. Destroy your share and your code.")));
    }
    link = await askForLink(
      deleted
        ? t("The server has no election at this link. The organiser may have deleted it, for instance after a test. If you did not expect that, ask them.")
        : t("This link is no longer valid. Ask the organiser for a new one."),
    );
  }
}

/** Whoever verifies a record is no trustee, so not even the language comes from a trustee's storage. @param {string} script */
function startVerifying(script) {
  addEventListener("hashchange", () => location.reload());
  offerLanguages(ofTab("language"), (chosen) => ofTab("language", chosen));
  fill(byId("seat"), t("Verification of a record"));
  fill(byId("foot"), button(t("Go to the trustee's page"), () => location.replace(OTHER_LINK), "link"));
  if (top !== self || !crypto.subtle || !AbortSignal.any) return refuseBrowser();
  return verifyRecords(new WorkerPool(workerMaker(script)), NEVER);
}

/** Read or write a value of this tab, which survives a reload. @param {"link" | "language"} key @param {string} [text] */
function ofTab(key, text) {
  try {
    if (text) sessionStorage.setItem(key, text);
    return sessionStorage.getItem(key);
  } catch {
    return null;
  }
}

/** @param {unknown} chosen At an earlier visit. @param {(chosen: string) => unknown} keep */
function offerLanguages(chosen, keep) {
  const toggle = byId("language");
  /** @param {unknown} wanted */
  const use = (wanted) => {
    setLanguage(wanted === "fr" ? "fr" : "en");
    toggle.lang = wanted === "fr" ? "en" : "fr";
    toggle.textContent = wanted === "fr" ? "English" : "Français";
  };
  use(chosen ?? navigator.languages.map((tag) => tag.slice(0, 2)).find((tag) => tag === "fr" || tag === "en"));
  toggle.hidden = false;
  toggle.addEventListener("click", () => {
    use(toggle.lang);
    keep(language());
  });
}

function refuseBrowser() {
  show(
    "unsupported",
    t("This page cannot work here"),
    lead(t("Open your link in a tab of its own, in a current version of Chrome, Edge or Firefox, on a computer. The link must begin with https.")),
  );
}

/** @param {import("./words.js").Phrase} [why] @returns {Promise<Link>} */
function askForLink(why) {
  show("link", t("Paste your personal link"), why && lead(why));
  const verify = button(t("Verify an election's record"), () => {
    ofTab("language", language());
    location.replace(VERIFY);
  });
  verify.id = "to-verify";
  footnote(h2(t("Not a trustee?")), p(t("Anybody can check an election's votes here, from its downloaded record.")), verify);
  const { input, node } = field(t("Your link"), undefined, { ...VERBATIM, name: "link", inputmode: "url" });
  return ask(NEVER, node, [submit(t("Continue"), "link")], () => {
    const link = readLink(input.value);
    if (link) return link;
    throw new Mistake(t("This is not a whole link. It begins with https, and ends with # and 43 characters."), input);
  });
}

/** @param {string} script */
function workerMaker(script) {
  const blob = URL.createObjectURL(new Blob([script], { type: "text/javascript" }));
  // The content security policy allows this one trusted-types policy, which gives out only this address.
  const policy = /** @type {any} */ (globalThis).trustedTypes?.createPolicy("worker", { createScriptURL: () => blob });
  return () => new Worker(policy?.createScriptURL("") ?? blob);
}

/**
 * Run a visit while no other tab uses the same link. Two tabs would compete for one seat at the key meeting.
 *
 * @param {Link} link
 * @param {(signal: AbortSignal) => Promise<void>} visit The signal says that another tab has taken over.
 */
async function inOneTab(link, visit) {
  const hashed = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(link.token));
  const name = `evote/link/${new Uint32Array(hashed).join("-")}`;
  /** @type {LockOptions} */
  let options = { signal: AbortSignal.timeout(HANDOVER) };
  for (;;) {
    const displaced = new AbortController();
    /** @type {Promise<void> | undefined} */
    let running;
    try {
      return await navigator.locks.request(name, options, () => (running = visit(displaced.signal)));
    } catch (error) {
      // Where the user forbids all storage, there are no locks either. Such a page cannot decrypt (SHR-5).
      if (error instanceof DOMException && error.name === "SecurityError") return visit(NEVER);
      if (!(error instanceof DOMException)) throw error;
    }
    displaced.abort();
    await running;
    show(
      "other-tab",
      t("This page is open in another tab"),
      lead(t("Go back to that tab, and close this one.")),
      p(t("If you continue here, the other tab stops. While the key is being made, everybody then has to start again.")),
    );
    await ask(NEVER, undefined, [submit(t("Continue in this tab"), "take-over", true)], () => {});
    options = { steal: true };
  }
}
