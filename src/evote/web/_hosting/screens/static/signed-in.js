// SPDX-License-Identifier: GPL-3.0-or-later
// Finds out when a page's voter is no longer signed in. A site that embeds the pages tells them nothing, so they ask it.

/** @typedef {{ api: string, voter: string, holder?: string }} Settings */

const MILLISECONDS_BETWEEN_QUESTIONS = 5000;
const MILLISECONDS_FOR_AN_ANSWER = 3000;
const UNAUTHORIZED = 401;
const FORBIDDEN = 403;
const ANOTHER_VOTER = 412; // WEB-9

/**
 * Whether the site says that the voter is signed out. Without an answer they are not: the network may be down.
 *
 * @param {Settings} settings
 */
async function isSignedOut({ api, voter, holder }) {
  const headers = { "Evote-Voter": encodeURIComponent(holder ?? voter) };
  try {
    const { status, type } = await fetch(`${api}/voter`, { headers, cache: "no-store", redirect: "manual" });
    return type === "opaqueredirect" || [UNAUTHORIZED, FORBIDDEN, ANOTHER_VOTER].includes(status);
  } catch {
    return false;
  }
}

/**
 * Ask at intervals, and whenever somebody comes back to the page.
 *
 * @param {Settings} settings
 * @param {() => boolean} leave Called once the voter is signed out, and again until it says that it could leave.
 * @returns {() => Promise<unknown>} Asks at once.
 */
export function watchSignIn(settings, leave) {
  const { body } = document;
  const stop = new AbortController();
  /** @type {(event: string, handle: (event: Event) => unknown) => void} */
  const listen = (event, handle) => addEventListener(event, handle, { capture: true, passive: true, signal: stop.signal });
  const end = () => {
    if (!stop.signal.aborted && leave()) stop.abort();
  };
  const ask = async () => (await isSignedOut(settings)) && end();

  // Whoever opens this tab may be the next voter, so it shows nothing until the site has answered.
  listen("visibilitychange", async () => {
    if (document.hidden) return;
    body.classList.add("asking");
    await Promise.race([ask(), new Promise((go) => setTimeout(go, MILLISECONDS_FOR_AN_ANSWER))]);
    body.classList.remove("asking");
  });
  listen("focus", ({ target }) => target === window && ask());

  // Each question may prolong the session. So a page that nobody uses leaves, unless its site signs out by itself.
  let used = Date.now();
  for (const event of ["pointerdown", "keydown", "wheel"]) listen(event, () => (used = Date.now()));
  const isAbandoned = () => !body.dataset.who && Date.now() - used > 1000 * Number(body.dataset.session);
  // One at a time: questions to a slow site would take up the connections that the ballot needs.
  let isAsking = false;
  const timer = setInterval(() => {
    if (isAbandoned()) return end();
    if (isAsking) return;
    isAsking = true;
    ask().finally(() => (isAsking = false));
  }, MILLISECONDS_BETWEEN_QUESTIONS);
  stop.signal.addEventListener("abort", () => clearInterval(timer));

  // The voting site's own sign-out leads to a page of its own, and must not be interrupted on its way.
  listen("signedout", () => stop.abort());
  addEventListener("submit", ({ defaultPrevented }) => defaultPrevented || stop.abort());
  return ask;
}
