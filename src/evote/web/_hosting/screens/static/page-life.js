// SPDX-License-Identifier: GPL-3.0-or-later
// A page lasts no longer than its voter. Every layout loads this, and says on <body>:
//
// data-who      what stands for the voter; empty for nobody; absent if the page was made without a look at the session
// data-session  after how many idle seconds the voter is taken to be gone
// data-scope    the path below which pages share their sign-in
// data-home     the path of `state` and `left/`
// data-officer  if it is an officer who is signed in
// data-stays    on the desk, whose pages only tell the others that somebody is here
//
// Other scripts set data-keep while the page shows what cannot be had again. They send the event «news» when there is
// something new to read, and listen to «signedout» and «answer».

import { MILLISECONDS_TO_READ, Session, sharedVoter, voterIn } from "./session.js";

const MILLISECONDS_FOR_AN_ANSWER = 3000;
const MILLISECONDS_TO_SIGN_OUT = 30_000;
/** A site with a sign-out button of ours tells its tabs through the storage, so they have less to ask. */
const SECONDS_BETWEEN_QUESTIONS = { public: 60, hidden: 60, told: 15, untold: 5 };
const UNAUTHORIZED = 401;
const FORBIDDEN = 403;

const { body } = document;
const { home = "/", scope = "/", session: seconds } = body.dataset;
const length = 1000 * Number(seconds);
const madeFor = body.dataset.who;
/** @param {string} selector */
const all = (selector) => [.../** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll(selector))];
const button = /** @type {HTMLButtonElement | null} */ (document.querySelector("#sign-out"));
const isKiosk = body.classList.contains("kiosk");
const hasFields = all("main :is(textarea, input:not([type=hidden]))").length > 0;
/** A page that knows no voter may still be given a reference. At a kiosk, whatever was typed leaves too. */
const isWatched = !("stays" in body.dataset) && Boolean(madeFor || isKiosk || (madeFor === undefined && hasFields));
const isKept = () => "keep" in body.dataset;
const entries = { who: `evote:who:${home}`, active: `evote:active:${scope}` };

/** Return what the tabs share. If the browser stores nothing, each has only the server to go by. */
function sharedStorage() {
  try {
    localStorage.setItem(entries.active, localStorage.getItem(entries.active) ?? `${Date.now()}`);
    return localStorage;
  } catch {
    const own = new Map();
    return { getItem: own.get.bind(own), setItem: own.set.bind(own), removeItem: own.delete.bind(own) };
  }
}

const storage = sharedStorage();
let who = madeFor;
// The site must not learn who checks a ballot, so such a page goes by the other tabs. Only a host that tells no tab of its
// sign-outs has to be asked, if a member was here.
if (who === undefined && isWatched) who = sharedVoter(entries, length, storage);
if (madeFor === undefined && who && !button) who = undefined;
const sendsCookie = () => Boolean(madeFor) || (isWatched && !button && who !== "");

let asked = Date.now();
let unanswered = 0;

/**
 * Ask the server who is signed in, and how the vote stands. No answer is no sign-out: the network may be down.
 *
 * @param {boolean} [isActive]
 */
export async function ask(isActive = false) {
  asked = Date.now();
  unanswered++;
  const isPersonal = sendsCookie();
  try {
    const answer = await fetch(`${home}state${isActive && madeFor ? "?active" : ""}`, {
      credentials: isPersonal ? "same-origin" : "omit",
      headers: { "Accept-Language": document.documentElement.lang },
      redirect: "manual",
      referrerPolicy: "no-referrer",
    });
    // A host that lets only its members in answers the others in its own way.
    const isRefused = answer.type === "opaqueredirect" || [UNAUTHORIZED, FORBIDDEN].includes(answer.status);
    const told = isRefused ? { who: "" } : await answer.json();
    if (typeof told.who !== "string") return;
    if (isPersonal) answered(told.who);
    dispatchEvent(new CustomEvent("answer", { detail: told }));
  } catch {
    // the next question may be answered
  } finally {
    unanswered--;
  }
}

/** @param {string} signedIn */
function answered(signedIn) {
  if (!isWatched) return;
  who ??= signedIn;
  if (!signedIn) forgetLastVoter();
  session.answered(signedIn);
}

/** The server has said that nobody is signed in. */
function forgetLastVoter() {
  storage.removeItem(entries.who);
  forgetTabsSecrets();
}

/** A voter's key and the tab's receipts do not outlast their session (see kept.js). */
function forgetTabsSecrets() {
  try {
    for (const name of Object.keys(sessionStorage)) if (/^evote:(credential$|receipt:)/.test(name)) sessionStorage.removeItem(name);
  } catch {
    // this browser keeps nothing
  }
}

/** The network may be down, so the next request that arrives ends the session: see session_middleware.py. */
function noteSignOut() {
  if (who) document.cookie = `signed-out-${who}=1; path=/; max-age=${seconds}; samesite=lax`;
}

function clear() {
  dispatchEvent(new Event("signedout"));
  body.classList.add("left");
  for (const one of all(".named, .chosen > *")) one.remove();
  forgetTabsSecrets();
}

/** The next page may be slow to come. */
function blank() {
  clear();
  for (const main of all("main")) main.hidden = true;
}

const [navigation] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
const isRevisited = ["reload", "back_forward"].includes(navigation?.type);
const session = new Session({ who, length, isRevisited, stays: !isWatched, entries }, storage, {
  isHeld: () => isKept() && !all("#receipt:not([hidden])").length, // a receipt leaves with its voter
  canSignOut: () => Boolean(button && (madeFor || isKiosk)),
  warn: (soon) => all(".leaving").forEach((one) => (one.hidden = !(soon && madeFor))),
  ask,
  signOut(idle) {
    blank(); // first, so that nothing asks whether to save a receipt
    if (idle) button?.setAttribute("name", "idle");
    button?.click();
  },
  signOutInPlace() {
    const form = /** @type {HTMLFormElement} */ (button?.form);
    const fields = new FormData(form);
    fields.set("idle", "");
    fetch(form.action, { method: "POST", body: fields }).catch(() => {}).finally(noteSignOut);
  },
  clear() {
    clear();
    for (const one of all("[name=page_voter]")) one.remove(); // it would get the next person a list of the ballots cast
  },
  leave(idle) {
    blank();
    // `left/` is made without a look at the session, which a sign-out on its way may not have ended yet.
    location.replace(home + (idle ? "signed-out/?idle" : `left/${"officer" in body.dataset ? "?office" : ""}`));
  },
});

/** Follow a sign-out from this page. */
function watchSignOut() {
  let submitted = -Infinity;
  const signingOut = () => {
    session.signingOut();
    if (isWatched) setTimeout(blank); // a form that has left the page is not sent, and the receipt has one
  };
  addEventListener("submit", ({ target, defaultPrevented }) => {
    if (defaultPrevented || /** @type {HTMLFormElement} */ (target).action !== button?.form?.action) return;
    submitted = performance.now();
    if (isKept() || !isWatched) return; // the browser may ask whether to leave, and be told no
    signingOut();
    setTimeout(noteSignOut, MILLISECONDS_TO_SIGN_OUT); // the request hangs, or was stopped
  });
  addEventListener("pagehide", () => {
    if (performance.now() - submitted > MILLISECONDS_TO_SIGN_OUT) return;
    signingOut();
    noteSignOut();
    if (isKiosk) sessionStorage.clear();
  });
}

/** Ask at intervals, and whenever somebody comes back to the page. */
function watchServer() {
  // Whoever opens this tab may be the next voter, so it shows nothing until the site has answered.
  document.addEventListener("visibilitychange", async () => {
    if (document.hidden) return;
    body.classList.toggle("asking", isWatched && sendsCookie());
    session.look();
    await Promise.race([ask(), new Promise((go) => setTimeout(go, MILLISECONDS_FOR_AN_ANSWER))]);
    body.classList.remove("asking");
  });
  addEventListener("focus", () => isWatched && sendsCookie() && !unanswered && ask());
  if (isWatched && who === undefined) ask();
  const followsVote = all("#vote-state").length > 0;
  setInterval(() => {
    const isPersonal = isWatched && (session.hasVoter || who === undefined) && sendsCookie();
    if (!isPersonal && (document.hidden || !followsVote || body.classList.contains("left"))) return;
    const pause = SECONDS_BETWEEN_QUESTIONS[!isPersonal ? "public" : document.hidden ? "hidden" : button ? "told" : "untold"];
    // One at a time: questions to a slow site would take up the connections that the ballot needs.
    if (!unanswered && Math.abs(Date.now() - asked) >= 1000 * pause) ask();
  }, 1000);
}

/** The page after a sign-out says which ballots were cast: to their voter, and not to whoever comes next. */
function forgetSummary() {
  const instead = /** @type {HTMLTemplateElement} */ (document.querySelector("#not-told"));
  document.querySelector("#at-sign-out")?.replaceWith(instead.content);
}

if (madeFor === "") forgetLastVoter();
for (const one of all("[data-signed-in]")) one.hidden = !who;
if (isKiosk) for (const form of document.forms) form.autocomplete = "off";
setInterval(() => session.look(), 1000);
for (const event of ["pointerdown", "click", "keydown", "wheel", "input"]) // programs and scrolling are nobody
  addEventListener(event, ({ isTrusted }) => isTrusted && session.renew(), { passive: true });
addEventListener("news", () => session.renew());
addEventListener("storage", ({ key, newValue }) => {
  if (key !== null && key !== entries.who) return;
  if (voterIn(newValue)) forgetSummary();
  if (isWatched && who && !newValue && !sendsCookie()) session.answered("");
  else session.sharedChanged();
});
setTimeout(forgetSummary, MILLISECONDS_TO_READ);
// A browser may keep a page for its «back» button, and the next voter may press that.
addEventListener("pagehide", ({ persisted }) => persisted && (isWatched ? body.remove() : forgetSummary()));
addEventListener("pageshow", ({ persisted }) => persisted && isWatched && location.reload());
watchSignOut();
watchServer();
session.start();
